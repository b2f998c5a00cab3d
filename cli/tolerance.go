package cli

import (
	"fmt"

	"github.com/ais/ais/api"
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
