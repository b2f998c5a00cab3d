package cli

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func newShowReplication(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "replication [BUCKET]",
		Short: "Show how far the remote copies of buckets are",
		Long: `Show the state of each replicated bucket, or that of one with its last error and the keys that failed or were
skipped.

LAG is the age of the oldest change that has not reached the destination. PENDING counts the changes that
wait. A + marks a count that is incomplete. To replicate a bucket, see 'ais bucket props --help'.`,
		Example: "  ais show replication\n  ais show replication photos --json",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			var name string
			if len(args) == 1 {
				var err error
				if name, err = parseBucket(args[0]); err != nil {
					return err
				}
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			all, err := readReplications(c.Context(), r, name)
			switch {
			case err != nil:
				return err
			case g.json && name != "":
				return printJSON(s.Stdout, all[0])
			case g.json:
				return printJSON(s.Stdout, all)
			}
			t := table{headers: []string{"BUCKET", "DESTINATION", "STATE", "LAG", "PENDING", "FAILED", "SKIPPED"}}
			for _, one := range all {
				t.add(one.Bucket, one.Destination, one.State, (time.Duration(one.LagSeconds) * time.Second).String(), atLeast(one.Pending, one.PendingMore),
					atLeast(len(one.Failed), one.FailedMore), atLeast(len(one.Skipped), one.SkippedMore))
			}
			if err := t.print(s.Stdout, !g.noHeaders); err != nil || name == "" {
				return err
			}
			return printReplicationDetails(s, g, all[0])
		},
	}
	c.ValidArgsFunction = completeArgs(g, completeBucket)
	return c
}

// readReplications returns the status of the named bucket, or of all replicated ones that the user may list.
func readReplications(ctx context.Context, r *remote, name string) ([]*api.ReplicationStatus, error) {
	if name != "" {
		one, err := r.Replication(ctx, name)
		return []*api.ReplicationStatus{one}, err
	}
	buckets, err := r.Buckets(ctx)
	if err != nil {
		return nil, err
	}
	all := []*api.ReplicationStatus{}
	for _, b := range buckets {
		if b.Replicate == "" {
			continue
		}
		switch one, err := r.Replication(ctx, b.Name); {
		case err == nil:
			all = append(all, one)
		case !ais.IsKind(err, ais.Denied) && !ais.IsKind(err, ais.NotFound):
			return nil, err
		}
	}
	return all, nil
}

func atLeast(count int, more bool) string {
	switch {
	case count < 0:
		return "-"
	case more:
		return strconv.Itoa(count) + "+"
	}
	return strconv.Itoa(count)
}

func printReplicationDetails(s Surroundings, g *globals, r *api.ReplicationStatus) error {
	var notes string
	switch {
	case r.ModeReason != "":
		notes = fmt.Sprintf("\nMode: only current objects, because %s.\n", printable(r.ModeReason))
	case r.TwoWay:
		notes = "\nMode: all versions, in both directions.\n"
	case r.Mode == "versions":
		notes = "\nMode: all versions.\n"
	}
	if r.WaitsFor != "" {
		notes += fmt.Sprintf("\nIt waits for %s.\n", printable(r.WaitsFor))
	}
	if r.PendingDeletions > 0 {
		notes += fmt.Sprintf("\nDeletions that are kept until the destination has them: %d.\n", r.PendingDeletions)
	}
	if r.LastError != "" {
		notes += fmt.Sprintf("\nLast error, at %s: %s\n", moment(r.LastErrorTime), printable(r.LastError))
	}
	switch {
	case r.DataLost:
		notes += "\nThe cluster has lost data. The destination may have the only copy of some objects: do not prune it before you have recovered them.\n"
	case r.PruneNeeded:
		notes += fmt.Sprintf("\nThe destination may still have deleted objects: remove them with 'ais start replicate %s --prune'.\n", r.Bucket)
	}
	t := table{headers: []string{"KEY", "STATE", "SINCE", "REASON"}}
	for _, k := range r.Failed {
		t.add(k.Name, "failed", moment(k.Since), k.Reason)
	}
	for _, k := range r.Skipped {
		t.add(k.Name, "skipped", moment(k.Since), k.Reason)
	}
	if len(t.rows) > 0 {
		notes += "\n"
	}
	if _, err := fmt.Fprint(s.Stdout, notes); err != nil || len(t.rows) == 0 {
		return err
	}
	return t.print(s.Stdout, !g.noHeaders)
}
