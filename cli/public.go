package cli

import (
	"context"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func newBucketPublic(s Surroundings, g *globals) *cobra.Command {
	var list bool
	c := &cobra.Command{
		Use:   "public BUCKET[/PREFIX]",
		Short: "Let anyone download from a bucket or a prefix, without a key",
		Long: `Add a statement to the bucket policy that lets anyone download the current version of each object whose key
begins with PREFIX. End a folder with a slash. The policy's other statements stay, and a Deny still applies.
'ais bucket private' takes the access back.`,
		Example:           "  ais bucket public photos\n  ais bucket public docs/site/ --list",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeObject),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			l, err := parsePrefix(s, args[0])
			if err != nil {
				return err
			}
			open, err := changePublicAccess(c.Context(), r, l.bucket, api.PublicChange{Prefix: l.name, Public: new(true), List: list})
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, open.Prefixes)
			}
			address := url.URL{Path: "/" + l.bucket + "/" + l.name}
			notice(s.Stdout, "anyone can download the objects at %s%s", g.endpoint, address.EscapedPath())
			return nil
		}),
	}
	c.Flags().BoolVar(&list, "list", false, "also let anyone list the keys")
	return c
}

func newBucketPrivate(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "private BUCKET[/PREFIX]",
		Short: "End anonymous access to a bucket or a prefix",
		Long: `Remove what the bucket policy allows to everybody at and below PREFIX, whoever wrote it. The command fails, and
names what is still open, if a wider prefix is public, or if a statement with a condition or the bucket's ACL gives
anonymous access. It does not search the ACLs of objects.`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeObject),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			l, err := parseLocation(args[0])
			if err != nil {
				return err
			}
			open, err := changePublicAccess(c.Context(), r, l.bucket, api.PublicChange{Prefix: l.name, Public: new(false)})
			if err != nil {
				return err
			}
			if len(open.Remaining) > 0 {
				return ais.Errorf(ais.Precondition, "%s is still public: %s", printable(l.String()), printable(strings.Join(open.Remaining, "; ")))
			}
			if g.json {
				return printJSON(s.Stdout, open.Prefixes)
			}
			notice(s.Stdout, "%s is private", printable(l.String()))
			return nil
		}),
	}
}

// parsePrefix reads BUCKET[/PREFIX] for a rule, which matches the prefix literally.
func parsePrefix(s Surroundings, arg string) (location, error) {
	l, err := parseLocation(arg)
	switch {
	case err != nil || l.name == "":
		return l, err
	case strings.HasSuffix(l.name, "*"):
		return l, usagef("%q: a prefix has no wildcards, so leave out the final *", l.name)
	case !strings.HasSuffix(l.name, "/"):
		notice(s.Stderr, "warning: the prefix does not end in a slash, so it covers every key that begins with %q", l.name)
	}
	return l, ais.CheckName(l.name)
}

func changePublicAccess(ctx context.Context, r *remote, bucket string, change api.PublicChange) (*api.PublicAccess, error) {
	open, err := r.ChangePublicAccess(ctx, bucket, change)
	if ais.IsKind(err, ais.NotFound) && strings.HasPrefix(err.Error(), "bucket ") { // REST does not say what is missing
		return nil, ais.NounErrorf(ais.NotFound, ais.NounBucket, "%w", err)
	}
	return open, needsPermission(err, "change the policy of bucket "+bucket, "s3:GetBucketPolicy and s3:PutBucketPolicy on a bucket without a public access block")
}
