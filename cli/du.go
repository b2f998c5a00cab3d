package cli

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/userinput"
)

func newDiskUsage(s Surroundings, g *globals) *cobra.Command {
	var scan retainedScan
	var folders bool
	c := &cobra.Command{
		Use:   "du [BUCKET[@NAME][/PREFIX]]",
		Short: "Show the objects, versions and bytes of buckets, or the sizes of folders",
		Long: `Show what a bucket holds, or each bucket that you may list. The figures come from counters, so the command
is fast for any number of objects.

SIZE covers all versions, before replication and erasure coding. It includes archived objects; if there are any,
RELEASED is the part that takes no space in the cluster. SAVED is the part that compression saves. UPLOADS is
the size of the parts of open multipart uploads. A ~ marks figures that are approximate because a node does not
answer or data is being moved. To set a quota, see 'ais bucket props --help'.

For a bucket with undo or snapshots, NONCURRENT is the part of SIZE that was overwritten or deleted. UNDO and
SNAPSHOTS are the parts of it that each keeps. These three come from a listing, which without --scan stops after
10,000 versions or 5 seconds; >= then marks them. For a snapshot, the command lists all its objects.

With a prefix or --folders, it shows the current objects below the prefix and in each folder there. The targets
add them up, which needs the right to list the prefix.`,
		Example: "  ais du\n  ais du photos --json\n  ais du photos/2026/",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 {
				at, err := parseReadable(args[0])
				if err != nil {
					return err
				}
				if at.name != "" || folders {
					if scan.complete {
						return usagef("--scan applies to whole buckets, not to folders")
					}
					return showFolderSizes(c.Context(), s, g, at)
				}
				args = []string{at.bucket}
			} else if folders {
				return usagef("--folders needs a bucket")
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			all, err := readUsage(c.Context(), r, args)
			if err != nil {
				return err
			}
			var retaining []string
			for _, u := range all {
				if u.Retains {
					retaining = append(retaining, u.Bucket)
				}
			}
			sums, err := scan.measure(c.Context(), s.Stderr, r, retaining)
			if err != nil {
				return err
			}
			rows := make([]diskUsage, len(all))
			for i, u := range all {
				rows[i] = diskUsage{u, sums[u.Bucket]}
			}
			switch {
			case g.json && len(args) == 1:
				return printJSON(s.Stdout, rows[0])
			case g.json:
				return printJSON(s.Stdout, rows)
			}
			return usageTable(g, rows).print(s.Stdout, !g.noHeaders)
		},
	}
	c.Flags().BoolVar(&scan.complete, "scan", false, scanHelp)
	c.Flags().BoolVar(&folders, "folders", false, "show the folders at the top of the bucket")
	c.ValidArgsFunction = completeArgs(g, completeReadable)
	return c
}

func showFolderSizes(ctx context.Context, s Surroundings, g *globals, at location) error {
	r, err := g.connect()
	if err != nil {
		return err
	}
	sizes, err := r.FolderSizes(ctx, at.bucket, at.name)
	if err != nil {
		return err
	}
	if sizes.Objects == 0 && at.name != "" {
		notice(s.Stderr, "no key in %s begins with %q", at.bucket, at.name)
	}
	if g.json {
		return printJSON(s.Stdout, sizes)
	}
	t := &table{headers: []string{"OBJECTS", "SIZE", "FOLDER"}}
	if sizes.SavedBytes > 0 {
		t.headers = slices.Insert(t.headers, 2, "SAVED")
	}
	add := func(objects, bytes, saved int64, folder string) {
		cells := []string{strconv.FormatInt(objects, 10), g.units.size(bytes)}
		if sizes.SavedBytes > 0 {
			cells = append(cells, g.units.size(saved))
		}
		t.add(append(cells, folder)...)
	}
	for _, f := range sizes.Folders {
		add(f.Objects, f.Bytes, f.SavedBytes, printable(at.bucket+"/"+f.Prefix))
	}
	add(sizes.Objects, sizes.Bytes, sizes.SavedBytes, "total")
	return t.print(s.Stdout, !g.noHeaders)
}

// diskUsage is what du shows of one bucket.
type diskUsage struct {
	*api.Usage
	Retained *api.Retained `json:"retained,omitempty"`
}

func usageTable(g *globals, rows []diskUsage) *table {
	released := slices.ContainsFunc(rows, func(u diskUsage) bool { return u.ReleasedBytes > 0 })
	saves := slices.ContainsFunc(rows, func(u diskUsage) bool { return u.SavedBytes > 0 })
	retains := slices.ContainsFunc(rows, func(u diskUsage) bool { return u.Retains })
	t := &table{headers: []string{"BUCKET", "OBJECTS", "VERSIONS", "SIZE", "UPLOADS", "QUOTA"}}
	if released {
		t.headers = append(t.headers, "RELEASED")
	}
	if saves {
		t.headers = append(t.headers, "SAVED")
	}
	if retains {
		t.headers = append(t.headers, "NONCURRENT", "UNDO", "SNAPSHOTS")
	}
	for _, row := range rows {
		u := row.Usage
		objects, size := usageCells(g, u)
		cells := []string{u.Bucket, objects, approximately(u, strconv.FormatInt(u.Versions, 10)), size, approximately(u, g.units.size(u.UploadBytes)), quotaCell(g, u)}
		if released {
			cells = append(cells, approximately(u, g.units.size(u.ReleasedBytes)))
		}
		if saves {
			cells = append(cells, approximately(u, g.units.size(u.SavedBytes)))
		}
		if retains {
			cells = append(cells, retainedCells(g, row.Retained, func(r api.Retained) []int64 {
				return []int64{r.NoncurrentBytes, r.UndoBytes, r.SnapshotBytes}
			})...)
		}
		t.add(cells...)
	}
	return t
}

// readUsage returns the usage of the one named bucket, or of all that the user may list.
func readUsage(ctx context.Context, r *remote, named []string) ([]*api.Usage, error) {
	if len(named) == 1 && (location{bucket: named[0]}).inSnapshot() {
		u, err := countSnapshot(ctx, r, named[0])
		return []*api.Usage{u}, err
	}
	if len(named) == 1 {
		u, err := r.Usage(ctx, named[0])
		return []*api.Usage{u}, err
	}
	buckets, err := r.Buckets(ctx)
	if err != nil {
		return nil, err
	}
	all := []*api.Usage{}
	for _, b := range buckets {
		if b.Usage == nil { // the route for one bucket says why
			if b.Usage, err = r.Usage(ctx, b.Name); ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.NotFound) {
				continue
			} else if err != nil {
				return nil, err
			}
		}
		all = append(all, b.Usage)
	}
	return all, nil
}

// countSnapshot adds up a listing, because a snapshot has no counters.
func countSnapshot(ctx context.Context, r *remote, name string) (*api.Usage, error) {
	u := &api.Usage{Bucket: name}
	err := r.list(ctx, listing{bucket: name}, func(e entry) error {
		u.Objects++
		u.Versions++
		u.Bytes += e.Size
		return nil
	})
	return u, err
}

func usageCells(g *globals, u *api.Usage) (objects, size string) {
	if u == nil {
		return "-", "-"
	}
	return approximately(u, strconv.FormatInt(u.Objects, 10)), approximately(u, g.units.size(u.Bytes))
}

func approximately(u *api.Usage, figure string) string {
	if u.Approximate {
		return "~" + figure
	}
	return figure
}

func quotaCell(g *globals, u *api.Usage) string {
	var limits []string
	if u.QuotaBytes > 0 {
		limits = append(limits, g.units.size(u.QuotaBytes))
	}
	if u.QuotaObjects > 0 {
		limits = append(limits, strconv.FormatInt(u.QuotaObjects, 10)+" objects")
	}
	if u.OverQuota {
		return strings.Join(limits, ", ") + " (reached)"
	}
	return orDash(strings.Join(limits, ", "))
}

// parseQuota reads the value of a quota property with parse. 0 and the words for "off" remove the limit.
func parseQuota(key, value string, parse func(string) (int64, error)) (*int64, error) {
	if userinput.Off(value) {
		return new(int64), nil
	}
	n, err := parse(value)
	if err != nil {
		return nil, usagef("%s: %w", key, err)
	}
	return &n, nil
}
