package cli

import (
	"context"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/bucketrules"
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
			rules, err := editPublicAccess(c.Context(), r, l.bucket, func(p *bucketrules.Public) bool {
				p.Allow(bucketrules.PublicPrefix{Prefix: l.name, List: list})
				return true
			})
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, rules.Prefixes)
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
		Short: "Take back what 'ais bucket public' has allowed",
		Long: `Remove what 'ais bucket public' has allowed at and below PREFIX. The command fails if a wider prefix is public, or
if another statement or the bucket's ACL gives anonymous access. It does not search the ACLs of objects.`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeObject),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			l, err := parseLocation(args[0])
			if err != nil {
				return err
			}
			rules, err := editPublicAccess(c.Context(), r, l.bucket, func(p *bucketrules.Public) bool { return p.Revoke(l.name) })
			if err != nil {
				return err
			}
			if err := checkPrivate(c.Context(), r, l, rules); err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, rules.Prefixes)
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

func editPublicAccess(ctx context.Context, r *remote, bucket string, edit func(*bucketrules.Public) (changed bool)) (*bucketrules.Public, error) {
	document := api.BucketDocument{Client: r.Client, Bucket: bucket, Subresource: "policy"}
	text, err := document.Get(ctx)
	if err != nil {
		return nil, needsPermission(err, "read the policy of bucket "+bucket, "s3:GetBucketPolicy")
	}
	rules, err := bucketrules.ReadPublic(bucket, text)
	if err != nil || !edit(rules) {
		return rules, err
	}
	err = storeDocument(ctx, document, rules.Document())
	return rules, needsPermission(err, "change the policy of bucket "+bucket, "s3:PutBucketPolicy on a bucket without a public access block")
}

// storeDocument deletes the document if text is empty.
func storeDocument(ctx context.Context, d api.BucketDocument, text []byte) error {
	if len(text) == 0 {
		return d.Delete(ctx)
	}
	return d.Put(ctx, text)
}

// checkPrivate reports the anonymous access to a place that may remain.
func checkPrivate(ctx context.Context, r *remote, l location, rules *bucketrules.Public) error {
	for _, p := range rules.Prefixes {
		if strings.HasPrefix(l.name, p.Prefix) {
			wider := printable(location{l.bucket, p.Prefix}.String())
			return ais.Errorf(ais.Precondition, "%s is still public, because %s is: run 'ais bucket private %s'", printable(l.String()), wider, wider)
		}
	}
	public := rules.OthersArePublic()
	if len(rules.Prefixes) == 0 { // the cluster's answer then covers the ACL too
		b, err := r.Bucket(ctx, l.bucket)
		if err != nil {
			return err
		}
		public = b.Public
	}
	if public {
		return ais.Errorf(ais.Precondition, "bucket %s still allows anonymous access by a statement or ACL that 'ais bucket public' did not write: "+
			"change it in the console or with an S3 client", l.bucket)
	}
	return nil
}
