package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
)

func newUser(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "user", Short: "Create, list, change, disable and remove users", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newUserCreate(s, g), newUserList(s, g), newUserShow(s, g), newUserSet(s, g), newUserRemove(s, g), newUserGroup(s, g))
	c.AddCommand(newUserImport(s, g),
		newUserSwitch(s, g, "disable", "End all access of users, and keep their keys, buckets and policies", true),
		newUserSwitch(s, g, "enable", "Restore the access of disabled users", false))
	return c
}

func newUserCreate(s Surroundings, g *globals) *cobra.Command {
	var create api.UserCreate
	var policies []string
	c := &cobra.Command{
		Use:   "create NAME",
		Short: "Create a user with one access key",
		Long: `Create a user with one access key. The secret key is shown only once. Without --policy, the user gets the
policy ownbuckets: it can create buckets and has full access to them. The policies admin, operator and monitor
grant administration.

Other users of this machine can read the value of --secret-key while the command runs.`,
		Example: "  ais user create alice\n  ais user create backup --policy readonly\n" +
			"  ais user create alice --access-key ALICE --secret-key … --display-name 'Alice A.' --email alice@example.org",
		Args: cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			create.Name = args[0]
			if c.Flags().Changed("policy") {
				create.Policies = &policies
			}
			bytes, objects, err := userQuotaFlags(c)
			if err != nil {
				return err
			}
			create.QuotaBytes, create.QuotaObjects = *cmp.Or(bytes, new(int64)), *cmp.Or(objects, new(int64))
			u, err := r.CreateUser(c.Context(), create)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, u)
			}
			t := userTable(&u.User)
			t.add("access key", u.AccessKey)
			t.add("secret key", u.SecretKey)
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
	f := c.Flags()
	f.StringVar(&create.AccessKey, "access-key", "", "access key (default: generated, with its secret key)")
	f.StringVar(&create.SecretKey, "secret-key", "", "secret key that belongs to --access-key")
	f.StringVar(&create.DisplayName, "display-name", "", "name shown next to the canonical ID (default: NAME)")
	f.StringVar(&create.Email, "email", "", "email address, which ACLs can use to name the user")
	f.StringVar(&create.ID, "id", "", "canonical ID (default: generated)")
	f.StringSliceVar(&policies, "policy", nil, "policies, separated by commas; '' for none (default: ownbuckets)")
	f.StringSliceVar(&create.Groups, "group", nil, "groups of the user, separated by commas")
	addUserQuotaFlags(c)
	c.ValidArgsFunction = completeNothing
	return c
}

// userTable shows one user.
func userTable(u *api.User) table {
	t := table{headers: []string{"PROPERTY", "VALUE"}}
	t.add("name", u.Name)
	t.add("canonical id", u.ID)
	t.add("display name", orDash(u.DisplayName))
	t.add("email", orDash(u.Email))
	t.add("arn", u.ARN)
	t.add("groups", orDash(strings.Join(u.Groups, ",")))
	t.add("policies", policyNames(u.Policies, u.Inline))
	return t
}

func newUserList(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "ls",
		Short: "List users, also those who sign on",
		Args:  cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			users, err := r.AllUsers(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, users)
			}
			t := userList(users)
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
}

func newUserShow(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "show NAME",
		Short: "Show a user with all that applies to it; the root keys belong to the user root",
		Args:  cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			u, err := r.User(c.Context(), args[0])
			if err != nil {
				return err
			}
			return showUser(s, g, u)
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completeUser)
	return c
}

func showUser(s Surroundings, g *globals, u *api.User) error {
	if g.json {
		return printJSON(s.Stdout, u)
	}
	t := userTable(u)
	t.add("keys", orDash(strings.Join(u.Keys, ",")))
	t.add("state", userState(u))
	if u.LastSignIn != nil {
		t.add("last sign-in", moment(*u.LastSignIn))
	}
	addUserRights(&t, u)
	addUserQuota(&t, g, u.QuotaBytes, u.QuotaObjects, u.Usage)
	return t.print(s.Stdout, !g.noHeaders)
}

func newUserSet(s Surroundings, g *globals) *cobra.Command {
	var display, email, id, inline string
	var policies, groups []string
	c := &cobra.Command{
		Use:   "set NAME",
		Short: "Change a user",
		Long:  "Change a user. A user who signs on gets everything from its identity provider, and is skipped with a warning.",
		Example: "  ais user set alice --policy readwrite,own-reports\n  ais user set alice --inline uploads=uploads.json\n" +
			"  ais user set root --display-name 'The operator'",
		Args: cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) (err error) {
			var change api.UserChange
			f := c.Flags()
			for name, to := range map[string]struct {
				value *string
				field **string
			}{"display-name": {&display, &change.DisplayName}, "email": {&email, &change.Email}, "id": {&id, &change.ID}} {
				if f.Changed(name) {
					*to.field = to.value
				}
			}
			if f.Changed("policy") {
				change.Policies = &policies
			}
			if f.Changed("group") {
				change.Groups = &groups
			}
			if f.Changed("inline") {
				name, file, ok := strings.Cut(inline, "=")
				if !ok {
					return usagef("--inline %s: want NAME=FILE, or NAME= to remove it", inline)
				}
				document := json.RawMessage("null")
				if file != "" {
					if document, err = readPolicyFile(s, file); err != nil {
						return err
					}
				}
				change.Inline = map[string]json.RawMessage{name: document}
			}
			if change.QuotaBytes, change.QuotaObjects, err = userQuotaFlags(c); err != nil {
				return err
			}
			u, err := r.ChangeUser(c.Context(), args[0], change)
			if ais.IsKind(err, ais.Invalid) && access.IsExternal(args[0]) {
				u, err = skipSignOnUser(c.Context(), s, r, args[0], err)
			}
			if err != nil {
				return err
			}
			return showUser(s, g, u)
		}),
	}
	f := c.Flags()
	f.StringVar(&display, "display-name", "", "name shown next to the canonical ID")
	f.StringVar(&email, "email", "", "email address")
	f.StringVar(&id, "id", "", "canonical ID; can be changed only for root")
	f.StringSliceVar(&policies, "policy", nil, "replace the user's policies with this comma-separated list")
	f.StringSliceVar(&groups, "group", nil, "replace the user's groups with this comma-separated list")
	f.StringVar(&inline, "inline", "", "set an inline policy as NAME=FILE, or remove it with NAME=")
	addUserQuotaFlags(c)
	c.ValidArgsFunction = completeArgs(g, completeUser)
	return c
}

// skipSignOnUser turns the refusal to change a provider's user into a warning. Scripts written for release 0.3.0, whose
// 'ais user ls' had no such users, change every user that it lists.
func skipSignOnUser(ctx context.Context, s Surroundings, r *remote, name string, refusal error) (*api.User, error) {
	u, err := r.User(ctx, name)
	if err != nil || u.Provider == "" {
		return nil, refusal
	}
	notice(s.Stderr, "warning: nothing was changed: %v", refusal)
	return u, nil
}

func newUserRemove(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "rm NAME…",
		Short: "Remove users and their access keys; root becomes the owner of their buckets",
		Args:  cobra.MinimumNArgs(1),
		RunE: removeEach(s, g, func(ctx context.Context, r *remote, name string) error {
			return r.DeleteUser(ctx, name)
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completeUser)
	return c
}

// removeEach removes all that the arguments name.
func removeEach(s Surroundings, g *globals, remove func(context.Context, *remote, string) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		r, err := g.connect()
		if err != nil {
			return err
		}
		for _, name := range args {
			if err := remove(c.Context(), r, name); err != nil {
				return err
			}
			if !g.json {
				notice(s.Stdout, "%q removed", name)
			}
		}
		return nil
	}
}

func newUserGroup(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "group", Short: "Manage groups of users that share policies", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	put := &cobra.Command{
		Use:     "set GROUP [POLICY…]",
		Short:   "Create a group or replace its policies",
		Example: "  ais user group set auditors readonly",
		Args:    cobra.MinimumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			group, err := r.PutGroup(c.Context(), args[0], args[1:])
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, group)
			}
			notice(s.Stdout, "%q has %s", group.Name, orDash(strings.Join(group.Policies, ",")))
			return nil
		}),
	}
	list := &cobra.Command{
		Use:   "ls",
		Short: "List groups",
		Args:  cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			groups, err := r.Groups(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, groups)
			}
			t := table{headers: []string{"NAME", "POLICIES", "MEMBERS"}}
			for _, group := range groups {
				members := orDash(strings.Join(group.Members, ","))
				if group.Disabled {
					members += " (group disabled)"
				}
				t.add(group.Name, policyNames(group.Policies, group.Inline), members)
			}
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
	remove := &cobra.Command{Use: "rm GROUP…", Short: "Remove groups that have no members", Args: cobra.MinimumNArgs(1),
		RunE: removeEach(s, g, func(ctx context.Context, r *remote, name string) error { return r.DeleteGroup(ctx, name) })}
	for _, sub := range []*cobra.Command{put, remove} {
		sub.ValidArgsFunction = completeNothing
	}
	c.AddCommand(put, list, remove)
	return c
}

func completeUser(ctx context.Context, g *globals, _ string) (names []string, _ cobra.ShellCompDirective) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		users, err := r.AllUsers(ctx)
		for _, u := range users {
			names = append(names, u.Name)
		}
		return err
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}
