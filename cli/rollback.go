package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/userinput"
)

// rollbackView is one run of 'ais bucket rollback'.
type rollbackView struct {
	s       Surroundings
	g       *globals
	r       *remote
	bucket  string
	request api.Rollback
}

func newBucketRollback(s Surroundings, g *globals) *cobra.Command {
	var to, prefix string
	var dryRun bool
	c := &cobra.Command{
		Use:   "rollback {BUCKET@NAME | BUCKET --to TIME}",
		Short: "Return the objects of a bucket to a snapshot or a time",
		Long: `Return the objects of a versioned bucket to a snapshot or a time, and wait for the job that does it.

A rollback only adds versions and delete markers, so another one can undo it. It leaves the keys that are written after it
began. If it has to skip keys, the command lists them and fails. It deletes nothing unless it can restore every key.
The job continues after Ctrl-C.`,
		Example:           "  ais bucket rollback photos@monday --dry-run\n  ais bucket rollback photos --to 2h --prefix trips/\n  ais bucket rollback photos --to '2026-03-01 14:00'",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeReadable),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) (err error) {
			v := rollbackView{s: s, g: g, r: r}
			if v.bucket, v.request, err = parseRollback(args[0], to, time.Now()); err != nil {
				return err
			}
			v.request.Prefix = prefix
			if dryRun {
				return v.preview(c.Context())
			}
			return v.run(c.Context())
		}),
	}
	c.Flags().StringVar(&to, "to", "", "an age such as 2h, yesterday, a local time such as '2026-03-01 14:00', or a time as mc, git, rclone or HTTP print it")
	c.Flags().StringVar(&prefix, "prefix", "", "only the keys with this prefix")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "list what would change")
	return c
}

func parseRollback(arg, to string, now time.Time) (bucket string, r api.Rollback, err error) {
	switch ofSnapshot := strings.Contains(arg, "@"); {
	case strings.Contains(strings.TrimSuffix(cutProvider(arg), "/"), "/"):
		return "", r, usagef("%q: give the prefix with --prefix", arg)
	case ofSnapshot == (to != ""):
		return "", r, usagef("name either a snapshot, as BUCKET@NAME, or a time with --to")
	case ofSnapshot:
		bucket, r.Snapshot, err = parseBucketSnapshot(arg)
		return bucket, r, err
	}
	if r.To, err = userinput.Past(to, now); err != nil {
		return "", r, usagef("--to %w", err)
	}
	bucket, err = parseBucket(arg)
	return bucket, r, err
}

func (v *rollbackView) explain(err error) error {
	return needsPermission(err, "roll back bucket "+v.bucket, "ais:RollbackBucket and s3:ListBucketVersions")
}

// run starts the job and waits for it.
func (v *rollbackView) run(ctx context.Context) error {
	x, err := api.Undo{Client: v.r.Client}.Rollback(ctx, v.bucket, v.request)
	if err != nil {
		return v.explain(err)
	}
	if !v.g.json {
		notice(v.s.Stdout, "Started rollback %q; to undo it, roll back with --to %s", x.ID, x.Created.Format(time.RFC3339Nano))
	}
	if x, err = followJob(ctx, v.s, v.g, v.r, x.ID); err != nil {
		return err
	}
	if v.g.json {
		err = printJSON(v.s.Stdout, x)
	} else {
		notice(v.s.Stdout, "keys restored or deleted: %d", x.Objects)
	}
	if x.State == "completed" || err != nil {
		return err
	}
	if x.State == "failed" && !v.g.json {
		notice(v.s.Stdout, "These keys still differ:")
		if err := v.preview(ctx); err != nil {
			notice(v.s.Stderr, "warning: %v", err)
		}
	}
	return endedBadly(x)
}

// preview prints each change as it arrives, and then the totals.
func (v *rollbackView) preview(ctx context.Context) error {
	counts := map[string]int{}
	var bytes int64
	all := []api.RollbackChange{}
	for page := (&api.RollbackPage{Truncated: true}); page.Truncated; {
		var err error
		if page, err = (api.Undo{Client: v.r.Client}).PreviewRollback(ctx, v.bucket, v.request, page.Next); err != nil {
			return v.explain(err)
		}
		if v.g.json {
			all = append(all, page.Changes...)
			continue
		}
		for _, c := range page.Changes {
			counts[c.Action]++
			if c.Action == "restore" {
				bytes += c.Size
			}
			notice(v.s.Stdout, "%-7s  %s%s", c.Action, printable(c.Name), v.detail(c))
		}
	}
	if v.g.json {
		return printJSON(v.s.Stdout, all)
	}
	notice(v.s.Stdout, "%d to restore (%s), %d to delete, %d to skip", counts["restore"], v.g.units.size(bytes), counts["delete"], counts["skip"])
	return nil
}

func (v *rollbackView) detail(c api.RollbackChange) string {
	switch c.Action {
	case "skip":
		return ": " + printable(c.Reason)
	case "restore":
		return fmt.Sprintf(" (%s, from %s)", v.g.units.size(c.Size), moment(c.Modified))
	}
	return ""
}
