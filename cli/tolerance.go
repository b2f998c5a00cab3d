package cli

import (
	"fmt"
	"slices"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

// toleranceCells returns the node and disk failures that a bucket survives, each as "now/promised".
func toleranceCells(t *api.Tolerance) (nodes, disks string) {
	switch {
	case t == nil:
		return "-", "-"
	case t.UnreadableSlots+t.UnreadableSets+t.UnreadableObjects > 0:
		return "unreadable", "unreadable"
	case t.Unknown:
		return api.StateUnknown, api.StateUnknown
	}
	return fmt.Sprintf("%d/%d", t.Nodes, t.PromisedNodes), fmt.Sprintf("%d/%d", t.Disks, t.PromisedDisks)
}

// addZoneTolerance appends a column to a table with a row for each tolerance, if the cluster has several zones.
func addZoneTolerance(t *table, all []*api.Tolerance) {
	zoned := func(t *api.Tolerance) bool { return t != nil && t.Zones != nil && t.PromisedZones != nil }
	if !slices.ContainsFunc(all, zoned) {
		return
	}
	t.headers = append(t.headers, "ZONE TOLERANCE")
	for i, one := range all {
		cell, _ := toleranceCells(one)
		if zoned(one) && cell != "unreadable" {
			cell = fmt.Sprintf("%d/%d", *one.Zones, *one.PromisedZones)
		}
		t.rows[i] = append(t.rows[i], cell)
	}
}

func describeQuorum(q *api.Quorum) string {
	text := "tolerates the loss of " + plural.Of(int64(q.Nodes), "node")
	if q.Zones != nil {
		text += " or " + plural.Of(int64(*q.Zones), "zone")
	}
	return text
}

func printTolerances(s Surroundings, rows []api.BucketTolerance) error {
	if len(rows) == 0 {
		return nil
	}
	t := table{headers: []string{"BUCKET", "POLICY", "NODE TOLERANCE", "DISK TOLERANCE"}}
	var all []*api.Tolerance
	for i := range rows {
		all = append(all, &rows[i].Tolerance)
		nodes, disks := toleranceCells(&rows[i].Tolerance)
		t.add(rows[i].Bucket, rows[i].Policy, nodes, disks)
	}
	addZoneTolerance(&t, all)
	notice(s.Stdout, "")
	return t.printFitted(s.Stdout)
}
