package cli

import (
	"context"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

const removedIDHelp = "the id of the bucket, if 'ais bucket ls --removed' lists several of that name"

func newBucketUndelete(s Surroundings, g *globals) *cobra.Command {
	var which api.BucketUndelete
	c := &cobra.Command{
		Use:   "undelete BUCKET",
		Short: "Bring back a removed bucket that had undo",
		Long: `Bring back a removed bucket that had undo, with its versions, settings and snapshots.
If its objects were deleted first, 'ais bucket rollback' then brings those back.`,
		Example: "  ais bucket undelete photos\n  ais bucket undelete photos --id 42 --as old-photos",
		Args:    cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			name, err := parseBucket(args[0])
			if err != nil {
				return err
			}
			b, err := api.Undo{Client: r.Client}.UndeleteBucket(c.Context(), name, which)
			if err != nil {
				return needsPermission(err, "undelete bucket "+name, "s3:CreateBucket")
			}
			if g.json {
				return printJSON(s.Stdout, b)
			}
			notice(s.Stdout, "%q undeleted", b.Name)
			return nil
		}),
		ValidArgsFunction: completeNothing,
	}
	c.Flags().StringVar(&which.ID, "id", "", removedIDHelp)
	c.Flags().StringVar(&which.Name, "as", "", "give the bucket this name")
	return c
}

func newBucketErase(s Surroundings, g *globals) *cobra.Command {
	var which api.BucketErase
	c := &cobra.Command{
		Use:   "erase BUCKET",
		Short: "Delete a removed bucket for good, before its undo ends",
		Args:  cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			name, err := parseBucket(args[0])
			if err != nil {
				return err
			}
			err = api.Undo{Client: r.Client}.EraseBucket(c.Context(), name, which)
			if err == nil && !g.json {
				notice(s.Stdout, "%q erased; a remove-bucket job deletes its data", name)
			}
			return err
		}),
		ValidArgsFunction: completeNothing,
	}
	c.Flags().StringVar(&which.ID, "id", "", removedIDHelp)
	return c
}

func listRemovedBuckets(ctx context.Context, s Surroundings, g *globals, r *remote) error {
	buckets, err := api.Undo{Client: r.Client}.RemovedBuckets(ctx)
	if err != nil {
		return err
	}
	if g.json {
		return printJSON(s.Stdout, buckets)
	}
	t := table{headers: []string{"NAME", "ID", "CREATED", "REMOVED", "KEPT UNTIL", "OBJECTS", "SIZE", "OWNER"}}
	for _, b := range buckets {
		until := "erasing"
		if !b.KeptUntil.IsZero() {
			until = moment(b.KeptUntil)
		}
		objects, size := usageCells(g, b.Usage)
		t.add(b.Name, b.ID, moment(b.Created), moment(b.Removed), until, objects, size, orDash(printable(b.OwnerName)))
	}
	return t.print(s.Stdout, !g.noHeaders)
}
