package clusterstatus

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/autocode"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/target/tolerance"
)

// autoNotes says what the policy auto has yet to do after a change of the hardware.
func autoNotes(view *control.View, nodes []api.Node, all map[ais.BucketID]tolerance.Bucket) (notes []note) {
	auto := view.Auto()
	if wide := TooWide(view, auto, all); len(wide) > 0 {
		notes = append(notes, wideSetsNote(view, nodes, len(wide)))
	}
	for _, d := range view.Departures() {
		wait, cancel := "ais wait rebalance", fmt.Sprintf("ais cluster maintenance stop %s", d.Node)
		if d.Disk != 0 {
			wait, cancel = "ais wait resilver", fmt.Sprintf("ais storage mountpath enable %s %s", d.Node, d.Disk)
		}
		notes = append(notes, codeRemovalWaits.note(describeDeparture(d), "%s leaves once the coded sets are narrowed", describeDeparture(d)).
			step("Leave it in service until then", wait).step("To keep it, cancel the removal", cancel))
	}
	if view.UsesAuto() && auto.Pooled && auto.Data == 0 && !auto.Capped {
		notes = append(notes, codePolicyMisfit.note("policy auto", "too few capacity disks for the policy auto: its objects stay in the main pool").
			step("Add capacity disks until there are three, on as many nodes and zones as possible", ""))
	}
	return notes
}

// wideSetsNote says what the rewriting of the sets of so many buckets waits for.
func wideSetsNote(view *control.View, nodes []api.Node, buckets int) note {
	auto := view.Auto()
	describe := func(c code) note {
		return c.note("policy auto", "some coded sets are too wide for the nodes and disks: those of %s are to become %s",
			plural.Of(buckets, "bucket"), auto.Policy().Explicit())
	}
	nearlyFull := func(m api.Mountpath) bool { return m.State == api.StateEnabled && m.Total > 0 && m.Free < 2*m.Reserved }
	switch {
	case auto.HeldUnix != 0:
		return describe(codeSetsTooWide).and("That begins at %s, unless more hardware comes or goes", moment(autocode.HeldUntil(view, auto))).
			step("If no further node or disk is to come or go, begin now", "ais start vacuum")
	case slices.ContainsFunc(nodes, func(n api.Node) bool { return slices.ContainsFunc(n.Mountpaths, nearlyFull) }):
		return describe(codeSetsDoNotFit).and("A disk is nearly full, and the sets that do not fit stay as they are").
			step("Add disks, or delete objects", "")
	}
	return describe(codeSetsTooWide).and("Vacuum rewrites them, while no node or disk is away").step("Let its jobs finish", "ais show job vacuum")
}
