package cli

import (
	"context"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/bucketrules"
	"github.com/ais/ais/internal/userinput"
)

func newBucketExpire(s Surroundings, g *globals) *cobra.Command {
	var versions string
	c := &cobra.Command{
		Use:   "expire BUCKET[/PREFIX] [AGE|off]",
		Short: "Delete objects at an age, or show the rules that do",
		Long: `Set a lifecycle rule that deletes the objects whose keys begin with PREFIX once they are AGE old. It also deletes
those that are older already. AGE is a whole number of days, such as 30d. 'off' removes the rule for that prefix.
Other lifecycle rules stay. Without AGE, the command only shows the bucket's rules that delete objects.

In a versioned bucket an expired object becomes a noncurrent version, which stays unless you give --versions.`,
		Example:           "  ais bucket expire logs 30d\n  ais bucket expire docs/tmp/ 1d --versions 7d\n  ais bucket expire logs off",
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeArgs(g, completeObject),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			l, err := parsePrefix(s, args[0])
			if err != nil {
				return err
			}
			want, err := parseExpiry(l.name, args[1:], versions)
			if err != nil {
				return err
			}
			document := api.BucketDocument{Client: r.Client, Bucket: l.bucket, Subresource: "lifecycle"}
			var rules *bucketrules.Lifecycle
			if want == nil {
				rules, err = readLifecycle(c.Context(), document)
			} else {
				rules, err = setExpiry(c.Context(), document, *want)
			}
			if err != nil {
				return err
			}
			return printExpiries(s, g, rules.Expiries())
		}),
	}
	c.Flags().StringVar(&versions, "versions", "", "also delete versions that have been noncurrent for this `AGE`")
	return c
}

func readLifecycle(ctx context.Context, document api.BucketDocument) (*bucketrules.Lifecycle, error) {
	text, err := document.Get(ctx)
	if err != nil {
		return nil, needsPermission(err, "read the lifecycle rules of bucket "+document.Bucket, "s3:GetLifecycleConfiguration")
	}
	return bucketrules.ReadLifecycle(text)
}

// setExpiry returns the rules that it has stored.
func setExpiry(ctx context.Context, document api.BucketDocument, want bucketrules.Expiry) (rules *bucketrules.Lifecycle, _ error) {
	err := document.Edit(ctx, func(old []byte) (_ []byte, err error) {
		if rules, err = bucketrules.ReadLifecycle(old); err != nil {
			return nil, err
		}
		err = rules.Set(want)
		return rules.Document(), err
	})
	return rules, needsPermission(err, "change the lifecycle rules of bucket "+document.Bucket, "s3:GetLifecycleConfiguration and s3:PutLifecycleConfiguration")
}

// parseExpiry returns nil if no age is given.
func parseExpiry(prefix string, age []string, versions string) (_ *bucketrules.Expiry, err error) {
	if len(age) == 0 {
		if versions != "" {
			return nil, usagef("--versions needs an AGE for current objects too; give 'off' to keep them")
		}
		return nil, nil
	}
	e := &bucketrules.Expiry{Prefix: prefix}
	if e.Days, err = parseDays(age[0]); err != nil {
		return nil, err
	}
	if versions != "" {
		e.VersionDays, err = parseDays(versions)
	}
	return e, err
}

// parseDays returns 0 for a word that means off.
func parseDays(text string) (int, error) {
	const day = 24 * time.Hour
	if text != "" && *unlessNone(text) == "" {
		return 0, nil
	}
	age, err := userinput.Duration(text)
	if err != nil || age < day || age%day != 0 {
		return 0, usagef("%q: want a whole number of days, such as 30d, or off", text)
	}
	return int(age / day), nil
}

func printExpiries(s Surroundings, g *globals, expiries []bucketrules.Expiry) error {
	if g.json {
		return printJSON(s.Stdout, expiries)
	}
	if len(expiries) == 0 {
		notice(s.Stdout, "no rule deletes objects")
		return nil
	}
	days := func(n int) string {
		if n == 0 {
			return ""
		}
		return strconv.Itoa(n) + "d"
	}
	t := table{headers: []string{"PREFIX", "OBJECTS EXPIRE", "VERSIONS EXPIRE", "RULE"}}
	for _, e := range expiries {
		prefix := orDash(printable(e.Prefix))
		if e.Filtered {
			prefix += " (by tag or size)"
		}
		t.add(prefix, orDash(days(e.Days)+e.Date), orDash(days(e.VersionDays)), printable(e.Rule))
	}
	return t.print(s.Stdout, !g.noHeaders)
}
