package cli

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

func newArchive(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "archive", Short: "List, archive and restore the objects of a bucket with an archive", Args: cobra.NoArgs,
		Long: `A bucket gets an archive with 'ais bucket props BUCKET archive=REMOTE/BUCKET'. Its lifecycle transitions then move
objects there. These commands do the same for single objects, and show what waits.`,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	var class string
	add := newArchiveStep(s, g, "add", "Queue an object for the archive, or release a restored one early",
		func(ctx context.Context, r *remote, v api.ObjectVersion) (*api.ArchivedObject, error) {
			return r.RequestArchive(ctx, v, class)
		})
	add.Flags().StringVar(&class, "class", "GLACIER", "the storage class that the object gets: GLACIER or DEEP_ARCHIVE")
	var days int
	restore := newArchiveStep(s, g, "restore", "Make an archived object readable for some days",
		func(ctx context.Context, r *remote, v api.ObjectVersion) (*api.ArchivedObject, error) {
			return r.Restore(ctx, v, days)
		})
	restore.Flags().IntVar(&days, "days", 1, "how long the object stays readable")
	cancel := newArchiveStep(s, g, "cancel", "Cancel a restore that has not finished; the object stays archived",
		func(ctx context.Context, r *remote, v api.ObjectVersion) (*api.ArchivedObject, error) {
			return r.CancelRestore(ctx, v)
		})
	show := newArchiveStep(s, g, "show", "Show the archive state of an object",
		func(ctx context.Context, r *remote, v api.ObjectVersion) (*api.ArchivedObject, error) {
			return r.ArchiveState(ctx, v)
		})
	c.AddCommand(newArchiveList(s, g), show, add, restore, cancel)
	return c
}

func newArchiveStep(s Surroundings, g *globals, name, short string, step func(context.Context, *remote, api.ObjectVersion) (*api.ArchivedObject, error)) *cobra.Command {
	var version string
	c := &cobra.Command{
		Use: name + " BUCKET/KEY", Short: short, Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			at, err := parseLocation(args[0])
			if err != nil {
				return err
			}
			if at.name == "" {
				return usagef("%q names a bucket: write BUCKET/KEY", args[0])
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			o, err := step(c.Context(), r, api.ObjectVersion{Bucket: at.bucket, Name: at.name, Version: version})
			switch {
			case err != nil:
				return err
			case g.json:
				return printJSON(s.Stdout, o)
			}
			t, expiry := table{headers: []string{"STATE", "CLASS", "SIZE", "EXPIRY", "LOCATOR", "ERROR"}}, "-"
			if !o.Expiry.IsZero() {
				expiry = moment(o.Expiry)
			}
			t.add(o.State, orDash(o.Class), g.units.size(o.Size), expiry, orDash(o.Locator), orDash(o.Error))
			return t.print(s.Stdout, !g.noHeaders)
		},
	}
	c.Flags().StringVar(&version, "version", "", "a version id (default: the current version)")
	c.ValidArgsFunction = completeArgs(g, completeObject)
	return c
}

func newArchiveList(s Surroundings, g *globals) *cobra.Command {
	var state string
	c := &cobra.Command{
		Use:   "ls BUCKET[/PREFIX]",
		Short: "List the versions that are archived or wait",
		Long: `Print the size, version and key of each version in an archive state. The cluster reads them from an index, so the
time follows their number. With --json, each line is one JSON object.`,
		Example: "  ais archive ls photos --state pending",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			at, err := parseLocation(args[0])
			if err != nil {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			for q := (api.ListQuery{Prefix: at.name}); ; {
				page, err := r.ListArchive(c.Context(), at.bucket, state, q)
				if err != nil {
					return needsPermission(err, "list bucket "+at.bucket, "s3:ListBucketVersions")
				}
				for _, e := range page.Objects {
					if g.json {
						err = json.NewEncoder(s.Stdout).Encode(e)
					} else {
						_, err = fmt.Fprintf(s.Stdout, "%10s  %-32s  %s\n", g.units.size(e.Size), e.Version, printable(e.Name))
					}
					if err != nil {
						return err
					}
				}
				if q.After, q.AfterVersion = page.Next, page.NextVersion; q.After == "" {
					return nil
				}
			}
		},
	}
	c.Flags().StringVar(&state, "state", "", "only this state: pending, copied, released, restoring, restored or failed")
	c.ValidArgsFunction = completeArgs(g, completeObject)
	return c
}
