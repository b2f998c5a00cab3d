package cli

import (
	"context"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

func newKey(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "key", Short: "Create, list, enable, disable and remove access keys", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	remove := &cobra.Command{Use: "rm KEY…", Short: "Remove access keys", Args: cobra.MinimumNArgs(1),
		RunE: removeEach(s, g, func(ctx context.Context, r *remote, name string) error { return r.DeleteAccessKey(ctx, name) })}
	remove.ValidArgsFunction = completeArgs(g, completeAccessKey)
	c.AddCommand(newKeyCreate(s, g), newKeyList(s, g), newKeySwitch(s, g, "enable", "Enable access keys", false),
		newKeySwitch(s, g, "disable", "Disable access keys", true), remove)
	return c
}

func newKeyCreate(s Surroundings, g *globals) *cobra.Command {
	var create api.AccessKeyCreate
	c := &cobra.Command{
		Use:     "create USER",
		Short:   "Create an access key for a user; the secret key is shown only once",
		Example: "  ais key create alice\n  ais key create root",
		Args:    cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			create.User = args[0]
			k, err := r.CreateAccessKey(c.Context(), create)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, k)
			}
			t := table{headers: []string{"ACCESS KEY", "SECRET KEY"}}
			t.add(k.AccessKey, k.SecretKey)
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
	c.Flags().StringVar(&create.AccessKey, "access-key", "", "access key (default: generated, with its secret key)")
	c.Flags().StringVar(&create.SecretKey, "secret-key", "", "secret key that belongs to --access-key")
	c.ValidArgsFunction = completeArgs(g, completeUser)
	return c
}

func newKeyList(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "ls [USER]",
		Short: "List the access keys of all users or of one user",
		Args:  cobra.MaximumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			user := ""
			if len(args) > 0 {
				user = args[0]
			}
			keys, err := r.AccessKeys(c.Context(), user)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, keys)
			}
			t := table{headers: []string{"ACCESS KEY", "USER", "STATE", "CREATED"}}
			for _, k := range keys {
				state := "on"
				if k.Disabled {
					state = "off"
				}
				t.add(k.AccessKey, k.User, state, moment(k.Created))
			}
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completeUser)
	return c
}

func newKeySwitch(s Surroundings, g *globals, verb, short string, disabled bool) *cobra.Command {
	c := &cobra.Command{
		Use:   verb + " KEY…",
		Short: short,
		Args:  cobra.MinimumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			for _, name := range args {
				if _, err := r.SwitchAccessKey(c.Context(), name, disabled); err != nil {
					return err
				}
				if !g.json {
					notice(s.Stdout, "%q %sd", name, verb)
				}
			}
			return nil
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completeAccessKey)
	return c
}

func completeAccessKey(ctx context.Context, g *globals, _ string) (names []string, _ cobra.ShellCompDirective) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		keys, err := r.AccessKeys(ctx, "")
		for _, k := range keys {
			names = append(names, cobra.CompletionWithDesc(k.AccessKey, k.User))
		}
		return err
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}
