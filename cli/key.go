package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"time"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/userinput"
)

func newKey(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "key", Short: "Create, list, rotate, enable, disable and remove access keys", Args: cobra.NoArgs,
		Long: "Manage access keys. Users manage their own keys; other users' keys need a root key or the policy admin.",
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newKeyCreate(s, g), newKeyList(s, g), newKeyRotate(s, g), newKeyToken(s, g), newKeySwitch(s, g, "enable", "Enable access keys", false),
		newKeySwitch(s, g, "disable", "Disable access keys", true), newKeyRemove(s, g), newKeyResetRoot(s, g))
	return c
}

const cascadeHelp = "also end the keys that were created with KEY; --cascade=false keeps them (default: they outlast only a rotation)"

func newKeyRemove(s Surroundings, g *globals) *cobra.Command {
	var cascade bool
	c := &cobra.Command{
		Use:               "rm KEY…",
		Short:             "Remove access keys",
		Example:           "  ais key rm AK4T…\n  ais key rm --cascade AK4T…   # after a leak",
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeArgs(g, completeAccessKey),
	}
	c.RunE = removeEach(s, g, func(ctx context.Context, r *remote, name string) error {
		if c.Flags().Changed("cascade") {
			return r.DeleteAccessKeyCascade(ctx, name, cascade)
		}
		return r.DeleteAccessKey(ctx, name)
	})
	c.Flags().BoolVar(&cascade, "cascade", false, cascadeHelp)
	return c
}

func newKeyCreate(s Surroundings, g *globals) *cobra.Command {
	var create api.AccessKeyCreate
	var expires, policyFile string
	c := &cobra.Command{
		Use:     "create [USER]",
		Short:   "Create an access key for yourself or a user; the secret key is shown only once",
		Example: "  ais key create\n  ais key create --expires 30d --policy uploads.json\n  ais key create alice\n  ais key create root",
		Args:    cobra.MaximumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) (err error) {
			if len(args) > 0 {
				create.User = args[0]
			}
			if create.Expires, err = parseKeyExpiry(c, expires); err != nil {
				return err
			}
			if c.Flags().Changed("policy") {
				document, err := readPolicyFile(s, policyFile)
				if err != nil {
					return err
				}
				if string(bytes.TrimSpace(document)) == "null" { // it would mean no policy
					return usagef("--policy %s: not a policy document", policyFile)
				}
				create.Policy = new(json.RawMessage(document))
			}
			k, err := r.CreateAccessKey(c.Context(), create)
			if err != nil {
				return err
			}
			return printNewKey(s, g, k)
		}),
	}
	c.Flags().StringVar(&create.AccessKey, "access-key", "", "access key (default: generated, with its secret key)")
	c.Flags().StringVar(&create.SecretKey, "secret-key", "", "secret key that belongs to --access-key")
	c.Flags().StringVar(&expires, "expires", "", "when the key stops working: a duration, a date or an RFC 3339 time (default: never; after a sign-on, the latest allowed)")
	c.Flags().StringVar(&policyFile, "policy", "", "file with a policy that narrows the key's permissions; - reads standard input")
	c.ValidArgsFunction = completeArgs(g, completeUser)
	return c
}

// parseKeyExpiry reads the flag --expires. A date stands for its start in UTC.
func parseKeyExpiry(c *cobra.Command, text string) (*time.Time, error) {
	if !c.Flags().Changed("expires") {
		return nil, nil
	}
	at, err := userinput.Future(text, time.Now())
	if err != nil {
		return nil, usagef("--expires %w", err)
	}
	return &at, nil
}

func printNewKey(s Surroundings, g *globals, k *api.AccessKey) error {
	if g.json {
		return printJSON(s.Stdout, k)
	}
	if k.Provider != "" && k.Expires != nil {
		notice(s.Stderr, "the key expires at %s", k.Expires.Format(time.RFC3339))
	}
	t := table{headers: []string{"ACCESS KEY", "SECRET KEY"}}
	t.add(k.AccessKey, k.SecretKey)
	return t.print(s.Stdout, !g.noHeaders)
}

func newKeyRotate(s Surroundings, g *globals) *cobra.Command {
	var rotation api.AccessKeyRotation
	var expires string
	var cascade bool
	c := &cobra.Command{
		Use:   "rotate KEY",
		Short: "Replace an access key by a new one with the same policy and expiry",
		Long: `Replace an access key by a new one with the same policy and expiry. The new secret key is shown only once.
The old key stops working at once, with its tokens and temporary credentials, unless you give --grace.

If other keys were created with KEY, the command is refused until --cascade says whether to remove them.`,
		Example: "  ais key rotate AK4T… --grace 1h\n  ais key rotate AK4T… --expires 90d\n  ais key rotate AK4T… --cascade   # after a leak",
		Args:    cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) (err error) {
			if rotation.Expires, err = parseKeyExpiry(c, expires); err != nil {
				return err
			}
			if c.Flags().Changed("cascade") {
				rotation.Cascade = &cascade
			}
			k, err := r.RotateAccessKey(c.Context(), args[0], rotation)
			if err != nil {
				return err
			}
			return printNewKey(s, g, k)
		}),
	}
	c.Flags().BoolVar(&cascade, "cascade", false, "remove the keys that were created with KEY at once; --cascade=false keeps them")
	c.Flags().StringVar(&rotation.Grace, "grace", "", "how long the old key keeps working")
	c.Flags().StringVar(&expires, "expires", "", "expiry of the new key: a duration, a date or an RFC 3339 time (default: that of the old key)")
	c.ValidArgsFunction = completeArgs(g, completeAccessKey)
	return c
}

func newKeyList(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "ls [USER]",
		Short: "List the access keys that you may see, or those of one user",
		Args:  cobra.MaximumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			var keys []api.AccessKey
			var err error
			if len(args) > 0 {
				keys, err = r.AccessKeys(c.Context(), args[0])
			} else {
				keys, err = r.AllAccessKeys(c.Context())
			}
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, keys)
			}
			t := table{headers: []string{"ACCESS KEY", "USER", "STATE", "CREATED", "EXPIRES", "POLICY", "PARENT"}}
			for _, k := range keys {
				state, expires, policy := "on", "-", "-"
				switch {
				case k.Disabled:
					state = "off"
				case k.Expired:
					state = "expired"
				case k.Suspended:
					state = "suspended"
				}
				if k.Expires != nil {
					expires = k.Expires.Format(time.RFC3339)
				}
				if k.Policy != nil {
					policy = "own"
				}
				t.add(k.AccessKey, k.User, state, moment(k.Created), expires, policy, orDash(k.Parent))
			}
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completeUser)
	return c
}

func newKeySwitch(s Surroundings, g *globals, verb, short string, disabled bool) *cobra.Command {
	var cascade bool
	c := &cobra.Command{
		Use:   verb + " KEY…",
		Short: short,
		Args:  cobra.MinimumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			for _, name := range args {
				var err error
				if c.Flags().Changed("cascade") {
					err = r.DisableAccessKeyCascade(c.Context(), name, cascade)
				} else {
					_, err = r.SwitchAccessKey(c.Context(), name, disabled)
				}
				if err != nil {
					return err
				}
				if !g.json {
					notice(s.Stdout, "%q %sd", name, verb)
				}
			}
			return nil
		}),
	}
	if disabled {
		c.Flags().BoolVar(&cascade, "cascade", false, cascadeHelp)
	}
	c.ValidArgsFunction = completeArgs(g, completeAccessKey)
	return c
}

func completeAccessKey(ctx context.Context, g *globals, _ string) (names []string, _ cobra.ShellCompDirective) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		keys, err := r.AllAccessKeys(ctx)
		for _, k := range keys {
			names = append(names, cobra.CompletionWithDesc(k.AccessKey, k.User))
		}
		return err
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}
