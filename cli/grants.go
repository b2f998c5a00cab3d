package cli

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// grantFlags are the flags of 'ais bucket allow' and 'ais bucket revoke'.
type grantFlags struct {
	users, groups []string // lists, so that a second name does not silently replace the first
	read, write   bool
}

func (f *grantFlags) add(c *cobra.Command, g *globals) {
	c.Flags().StringArrayVar(&f.users, "user", nil, "the `name` of a user, such as alice or corp:bob")
	c.Flags().StringArrayVar(&f.groups, "group", nil, "the `name` of a group")
	c.Flags().BoolVar(&f.read, "read", false, "listing and reading objects, with their versions and tags")
	c.Flags().BoolVar(&f.write, "write", false, "storing, tagging and deleting objects")
	c.Args = cobra.ExactArgs(1)
	c.ValidArgsFunction = completeArgs(g, completeObject)
	_ = c.RegisterFlagCompletionFunc("user", completeEach(g, completeUser)) // the flag exists
}

// send makes the change that the flags describe for a place.
func (f *grantFlags) send(ctx context.Context, place string, change func(context.Context, string, api.Grant) (*api.GrantResult, error)) (bucket string, _ *api.GrantResult, _ error) {
	if names := slices.Concat(f.users, f.groups); len(names) != 1 || names[0] == "" {
		return "", nil, usagef("name one --user or one --group")
	}
	if !f.read && !f.write {
		return "", nil, usagef("add --read, --write or both")
	}
	l, err := parseLocation(place)
	if err != nil {
		return "", nil, err
	}
	result, err := change(ctx, l.bucket, api.Grant{User: cmp.Or(f.users...), Group: cmp.Or(f.groups...), Prefix: l.name, Read: f.read, Write: f.write})
	return l.bucket, result, needsPermission(err, "change the grants of bucket "+l.bucket, "s3:PutBucketPolicy")
}

func newBucketAllow(s Surroundings, g *globals) *cobra.Command {
	var flags grantFlags
	c := &cobra.Command{
		Use:   "allow BUCKET[/PREFIX]",
		Short: "Let a user or group read or write a bucket or a prefix",
		Long: `Add a grant to the bucket policy. It covers the keys that begin with PREFIX, so end a folder with a slash.
--write does not include --read. The grant ends when the bucket, the user or the group is removed.`,
		Example: "  ais bucket allow reports --group analysts --read\n  ais bucket allow reports/drafts/ --user alice --read --write",
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			bucket, result, err := flags.send(c.Context(), args[0], r.Allow)
			if err != nil {
				return err
			}
			return printGrantResult(s, g, bucket, result, "granted", "the grant exists already")
		}),
	}
	flags.add(c, g)
	return c
}

func newBucketRevoke(s Surroundings, g *globals) *cobra.Command {
	var flags grantFlags
	c := &cobra.Command{
		Use:   "revoke BUCKET[/PREFIX]",
		Short: "Take back the grants of a user or group",
		Long: `Remove what 'ais bucket allow' has granted at and below PREFIX. Without --read or --write, remove both.
The command warns of access that remains by another route, such as a group, a policy, a wider grant or owning objects.
It fails if access remains and there was no grant to remove.`,
		Example: "  ais bucket revoke reports --user alice\n  ais bucket revoke reports/drafts/ --group analysts --write",
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			if !c.Flags().Changed("read") && !c.Flags().Changed("write") {
				flags.read = true
				flags.write = true
			}
			bucket, result, err := flags.send(c.Context(), args[0], r.Revoke)
			if err != nil {
				return err
			}
			if err := printGrantResult(s, g, bucket, result, "revoked", "there is no such grant"); err != nil {
				return err
			}
			for _, text := range result.Remaining {
				notice(s.Stderr, "warning: %s", printable(text))
			}
			if len(result.Changed) == 0 && len(result.Remaining) > 0 {
				return ais.Errorf(ais.Precondition, "nothing was revoked: see 'ais bucket grants %s' and 'ais policy check'", bucket)
			}
			return nil
		}),
	}
	flags.add(c, g)
	return c
}

func printGrantResult(s Surroundings, g *globals, bucket string, result *api.GrantResult, verb, unchanged string) error {
	if g.json {
		return printJSON(s.Stdout, result)
	}
	if len(result.Changed) == 0 {
		notice(s.Stdout, "%s", unchanged)
	}
	for _, grant := range result.Changed {
		kind, name := grantHolder(grant)
		notice(s.Stdout, "%s %s on %s for %s %s", verb, grantRights(grant), printable(location{bucket, grant.Prefix}.String()), kind, name)
	}
	return nil
}

func newBucketGrants(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:               "grants BUCKET",
		Short:             "List what 'ais bucket allow' has granted",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeBucket),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			bucket, err := parseBucket(args[0])
			if err != nil {
				return err
			}
			grants, err := r.Grants(c.Context(), bucket)
			if err != nil {
				return needsPermission(err, "list the grants of bucket "+bucket, "s3:GetBucketPolicy")
			}
			if g.json {
				return printJSON(s.Stdout, grants)
			}
			t := table{headers: []string{"KIND", "NAME", "ACCESS", "PREFIX"}}
			for _, grant := range grants {
				kind, name := grantHolder(grant)
				t.add(kind, name, grantRights(grant), orDash(printable(grant.Prefix)))
			}
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
}

func grantHolder(g api.Grant) (kind, name string) {
	if g.Group != "" {
		return "group", printable(g.Group)
	}
	return "user", printable(g.User)
}

func grantRights(g api.Grant) string {
	switch {
	case g.Read && g.Write:
		return "read,write"
	case g.Read:
		return "read"
	}
	return "write"
}
