package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/userinput"
)

const siteSettingsPoll = 200 * time.Millisecond

func newSiteSettings(s Surroundings, g *globals) *cobra.Command {
	var request api.SiteSettingsRequest
	c := &cobra.Command{
		Use:   "settings NAME [on|off]",
		Short: "Carry users, keys, policies and bucket settings to another ais cluster",
		Long: `Keep the users, groups, keys and policies of another ais cluster up to date with this one, and the settings of
the buckets that replicate to it. The remote needs a root key. What the other cluster has created or changed
itself stays, and is listed.

'on' waits for one comparison, and fails if something was not carried; the cluster keeps trying. 'off' leaves
the other cluster as it is. Without either, the command shows the status.`,
		Example: "  ais remote settings second on\n  ais remote settings second on --overwrite policy/readers",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) (err error) {
			on, switches := false, len(args) == 2
			if switches {
				if on, err = userinput.Bool(args[1]); err != nil {
					return usagef("%q is neither on nor off", args[1])
				}
			}
			if !on && (request.Force || len(request.Overwrite) > 0) {
				return usagef("--overwrite and --force need 'on'")
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			link := api.SiteLink{Client: r.Client, Remote: args[0]}
			if switches && !on {
				if err := link.Stop(c.Context()); err != nil {
					return err
				}
			}
			var status *api.SiteSettings
			if on {
				status, err = awaitSiteSettings(c.Context(), link, request)
			} else {
				status, err = link.Status(c.Context())
			}
			if err != nil {
				return err
			}
			if err := printSiteSettings(s, g, status); err != nil || !on || status.State == "synced" {
				return err
			}
			return fmt.Errorf("not everything was carried to remote %q; the cluster keeps trying until you turn this off", args[0])
		},
	}
	c.ValidArgsFunction = completeArgs(g, completeRemote)
	c.Flags().StringArrayVar(&request.Overwrite, "overwrite", nil, "replace the remote's own version of `ITEM` once, or of all items with 'all'; can be repeated")
	c.Flags().BoolVar(&request.Force, "force", false, "send although this cluster was restored from an older state, which undoes newer changes at the remote")
	return c
}

func awaitSiteSettings(ctx context.Context, link api.SiteLink, request api.SiteSettingsRequest) (*api.SiteSettings, error) {
	status, err := link.Start(ctx, request)
	for err == nil && status.State == "syncing" {
		if err = flow.Sleep(ctx, siteSettingsPoll); err == nil {
			status, err = link.Status(ctx)
		}
	}
	return status, err
}

func printSiteSettings(s Surroundings, g *globals, status *api.SiteSettings) error {
	if g.json {
		return printJSON(s.Stdout, status)
	}
	text := fmt.Sprintf("Site settings for remote %s: %s", status.Remote, status.State)
	if status.State == "failing" {
		text += " since " + moment(status.FailingSince)
	}
	if status.Error != "" {
		text += "\nError: " + printable(status.Error)
	}
	t := table{headers: []string{"ITEM", "STATE", "REASON"}}
	list := func(state string, first []api.SiteFinding, count int) {
		for _, f := range first {
			t.add(f.Item, state, f.Reason)
		}
		if count > len(first) {
			t.add(fmt.Sprintf("%d more", count-len(first)), state, "-")
		}
	}
	list("failed", status.Failed, status.FailedCount)
	if list("skipped", status.Skipped, status.SkippedCount); len(t.rows) > 0 {
		text += "\n"
	}
	if _, err := fmt.Fprintln(s.Stdout, text); err != nil || len(t.rows) == 0 {
		return err
	}
	return t.print(s.Stdout, !g.noHeaders)
}
