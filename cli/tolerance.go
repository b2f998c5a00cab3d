package cli

import (
	"context"
	"fmt"

	api "github.com/ais/ais/api/client"
)

// toleranceCells returns the node and disk failures that a bucket survives, each as "now/promised".
func toleranceCells(t *api.Tolerance) (nodes, disks string) {
	switch {
	case t == nil:
		return "-", "-"
	case t.UnreadableSlots+t.UnreadableSets+t.UnreadableObjects > 0:
		return "unreadable", "unreadable"
	}
	return fmt.Sprintf("%d/%d", t.Nodes, t.PromisedNodes), fmt.Sprintf("%d/%d", t.Disks, t.PromisedDisks)
}

// noticeUnreadable names the buckets of which something is on no reachable disk, and so would be given up by forget.
func noticeUnreadable(ctx context.Context, s Surroundings, r *remote) {
	c, err := r.Cluster(ctx)
	if err != nil {
		notice(s.Stderr, "cannot tell which buckets that affects: %v", err)
		return
	}
	for _, b := range c.Buckets {
		if t := b.Tolerance; t.UnreadableSlots+t.UnreadableSets > 0 {
			notice(s.Stderr, "  bucket %s: %d slots and %d coded sets are complete on no reachable disk", b.Bucket, t.UnreadableSlots, t.UnreadableSets)
		}
	}
	notice(s.Stderr, "data on other disks is kept in any case")
}

func printTolerances(s Surroundings, rows []api.BucketTolerance) error {
	if len(rows) == 0 {
		return nil
	}
	t := table{headers: []string{"BUCKET", "POLICY", "NODE TOLERANCE", "DISK TOLERANCE"}}
	for i := range rows {
		nodes, disks := toleranceCells(&rows[i].Tolerance)
		t.add(rows[i].Bucket, rows[i].Policy, nodes, disks)
	}
	notice(s.Stdout, "")
	return t.print(s.Stdout, true)
}
