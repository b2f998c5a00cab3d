package clusterstatus

import (
	"slices"
	"strings"

	"github.com/ais/ais/cmap/control"
)

// restoreNotes has what lasts for a while after a restore or force-new.
func restoreNotes(view *control.View) (notes []note) {
	if view.Config().Get(control.RemoteReadOnly).Bool() {
		notes = append(notes, codeRemotesSuspended.note(ofCluster, "writes to remotes are suspended, as after a restore: "+
			"replication, archiving and its cleanup, writes to cached buckets, and bucket events").
			step("If the original no longer runs, resume them", "ais config cluster remote.read_only=false"))
	}
	if m := view.Map(); m.Settled() == 0 {
		notes = append(notes, codeRecovering.note(ofCluster, "no map has settled yet in generation %d, which began with a restore or force-new", m.Generation()).
			step("Start the other targets, and wait for the rebalance", "ais wait rebalance"))
	}
	return notes
}

// suspectNotes names the buckets that a node has served with records from beyond the control state, or may have.
func suspectNotes(view *control.View, nodes []surveyed) (notes []note) {
	for _, n := range nodes {
		if n.report == nil {
			continue
		}
		var names []string
		for _, id := range n.report.SuspectBuckets {
			if b, ok := view.BucketByID(id); ok {
				names = append(names, b.Name)
			}
		}
		if len(names) == 0 {
			continue
		}
		slices.Sort(names)
		notes = append(notes, codeBucketsSuspect.note(ofNode(n.ID), "node %s had newer records than the restored control state, so these buckets may hold objects of "+
			"other buckets, or lack writes: %s", n.ID, strings.Join(names, ", ")).
			step("Check them, and then end this note on that node", "sudo rm "+shellWord(n.report.SuspectFile)))
	}
	return notes
}
