package cli

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

func newBucketSnapshot(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "snapshot {BUCKET@NAME | BUCKET NAME}",
		Short: "Take a snapshot of a bucket",
		Long: `Take a snapshot of a versioned bucket, also while clients write to it. Nothing is copied.

Commands that read objects take BUCKET@NAME in place of a bucket. S3 clients read the bucket BUCKET--NAME.`,
		Example:           "  ais bucket snapshot photos@monday\n  ais ls photos@monday",
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeArgs(g, completeBucket),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			bucket, name, err := parseBucketSnapshot(strings.Join(args, "@"))
			if err != nil {
				return err
			}
			taken, err := r.CreateBucketSnapshot(c.Context(), bucket, name)
			switch {
			case err != nil:
				return needsPermission(err, "take a snapshot of bucket "+bucket, "ais:CreateSnapshot")
			case g.json:
				return printJSON(s.Stdout, taken)
			case taken.Hidden:
				notice(s.Stdout, "%q created", bucket+"@"+name)
			default:
				notice(s.Stdout, "%q created; S3 clients read it as the bucket %s", bucket+"@"+name, taken.S3Bucket)
			}
			return nil
		}),
	}
}

func newBucketSnapshots(s Surroundings, g *globals) *cobra.Command {
	var scan retainedScan
	c := &cobra.Command{
		Use:   "snapshots BUCKET",
		Short: "List the snapshots of a bucket, and the space that they keep",
		Long: `List the snapshots of a bucket, oldest first.

NONCURRENT is the size of a snapshot's objects that have since been overwritten or deleted. EXCLUSIVE is the part
that no other snapshot has: undo or a lifecycle rule can free it once the snapshot is removed. Both come from a
listing, which without --scan stops after 10,000 versions or 5 seconds; >= then marks them.`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeBucket),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			bucket, err := parseBucket(args[0])
			if err != nil {
				return err
			}
			all, err := r.BucketSnapshots(c.Context(), bucket)
			if err != nil {
				return needsPermission(err, "list the snapshots of bucket "+bucket, "s3:ListBucket")
			}
			var sums map[string]*api.Retained
			if len(all) > 0 {
				if sums, err = scan.measure(c.Context(), s.Stderr, r, []string{bucket}); err != nil {
					return err
				}
			}
			if g.json {
				return printJSON(s.Stdout, measuredSnapshots(all, sums[bucket]))
			}
			return snapshotTable(g, bucket, all, sums[bucket], scan.sizes).print(s.Stdout, !g.noHeaders)
		}),
	}
	c.Flags().BoolVar(&scan.complete, "scan", false, scanHelp)
	c.Flags().BoolVar(&scan.sizes, "size", false, "Also show the size of each snapshot, which reads all versions of the bucket")
	return c
}

// measuredSnapshot is a snapshot with its space, if that is known.
type measuredSnapshot struct {
	api.BucketSnapshot
	*api.SnapshotSpace
	Partial bool `json:"partial,omitempty"` // the figures are lower bounds
}

func measuredSnapshots(all []api.BucketSnapshot, sum *api.Retained) []measuredSnapshot {
	measured := make([]measuredSnapshot, len(all))
	for i, one := range all {
		measured[i].BucketSnapshot = one
		if sum != nil {
			measured[i].SnapshotSpace = new(sum.Snapshots[one.Name])
			measured[i].Partial = sum.Next != ""
		}
	}
	return measured
}

func snapshotTable(g *globals, bucket string, all []api.BucketSnapshot, sum *api.Retained, sizes bool) *table {
	t := &table{headers: []string{"NAME", "CREATED", "S3 BUCKET", "NONCURRENT", "EXCLUSIVE"}}
	if sizes {
		t.headers = append(t.headers, "SIZE")
	}
	for _, one := range all {
		figures := retainedCells(g, sum, func(r api.Retained) []int64 {
			space := r.Snapshots[one.Name]
			return []int64{space.NoncurrentBytes, space.ExclusiveBytes, space.Size}
		})
		s3Bucket := one.S3Bucket
		if one.Hidden {
			s3Bucket = "(hidden)"
		}
		cells := append([]string{bucket + "@" + one.Name, moment(one.Created), s3Bucket}, figures...)
		t.add(cells[:len(t.headers)]...)
	}
	return t
}

func removeBucketSnapshot(ctx context.Context, s Surroundings, g *globals, r *remote, arg string) error {
	bucket, name, err := parseBucketSnapshot(arg)
	if err != nil {
		return err
	}
	if err := r.DeleteBucketSnapshot(ctx, bucket, name); err != nil {
		return needsPermission(err, "remove a snapshot of bucket "+bucket, "ais:DeleteSnapshot")
	}
	if !g.json {
		notice(s.Stdout, "%q removed", bucket+"@"+name)
	}
	return nil
}

// parseBucketSnapshot reads BUCKET@NAME.
func parseBucketSnapshot(text string) (bucket, name string, err error) {
	bucket, name, _ = strings.Cut(strings.TrimSuffix(text, "/"), "@")
	if bucket, err = parseBucket(bucket); err != nil {
		return "", "", err
	}
	if name == "" {
		return "", "", usagef("name the snapshot, for example %s@monday", bucket)
	}
	return bucket, name, nil
}

// completeReadable offers buckets, and after an @ the snapshots of one.
func completeReadable(ctx context.Context, g *globals, toComplete string) ([]string, cobra.ShellCompDirective) {
	return readableNames(ctx, g, toComplete, ""), cobra.ShellCompDirectiveNoFileComp
}

func readableNames(ctx context.Context, g *globals, toComplete, suffix string) (names []string) {
	bucket, _, ofSnapshot := strings.Cut(toComplete, "@")
	if !ofSnapshot {
		return bucketNames(ctx, g, suffix)
	}
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		all, err := r.BucketSnapshots(ctx, bucket)
		for _, one := range all {
			names = append(names, bucket+"@"+one.Name+suffix)
		}
		return err
	})
	return names
}
