package cli

import (
	"strings"
	"time"

	"github.com/spf13/cobra"
)

func newWhoAmI(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "whoami",
		Short: "Show your user, your quota and what you may administer",
		Args:  cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			who, err := r.WhoAmI(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, who)
			}
			t := table{headers: []string{"PROPERTY", "VALUE"}}
			t.add("user", who.User)
			t.add("arn", who.ARN)
			t.add("access key", who.AccessKey)
			if who.Expires != nil {
				t.add("expires", who.Expires.Format(time.RFC3339))
			}
			t.add("administration", orDash(strings.ReplaceAll(strings.Join(who.Actions, ","), "ais-admin:", "")))
			addUserQuota(&t, g, who.QuotaBytes, who.QuotaObjects, who.Usage)
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
}
