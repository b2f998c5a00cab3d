package claims

import (
	"fmt"
	"slices"

	"github.com/ais/ais/cmap"
)

// kinds is a set of kinds of events.
type kinds uint32

const (
	nodeStops kinds = 1 << iota
	nodeLeaves
	nodeDrains
	nodeForgotten
	nodeJoins
	nodeRestored
	nodeDoubts
	diskFails
	diskForgotten
	diskAttached
	diskRots
	bucketCreated
	policyChanged
	snapshotTaken

	everything       = snapshotTaken<<1 - 1
	diskKinds        = diskFails | diskAttached | diskRots | nodeRestored
	recovery   kinds = 0 // ends a fault, or does background work
)

// event is one step of a trace. A round of writes follows it.
type event struct {
	name  string
	kind  kinds
	node  int
	apply func(*run) bool // false if the event is impossible or changes nothing
}

func events() []event {
	progress := func(name string, work func(*run)) event {
		return event{name: name, apply: func(r *run) bool {
			effects, cluster := r.effected, r.cluster
			work(r)
			return effects != r.effected || cluster != r.cluster
		}}
	}
	all := []event{
		progress("backfill", (*run).background),
		progress("resilver", func(r *run) { r.eachRunning(r.resilver) }),
		progress("backfill and settle", func(r *run) { r.background(); r.settle() }),
		progress("backfill and release", func(r *run) { r.background(); r.eachRunning(r.release) }),
		progress("rewrite", (*run).rewrite),
		{"snapshot", snapshotTaken, 0, func(r *run) bool { nodes := r.nodes; r.snapshot = &nodes; return r.round > 1 }},
	}
	for n := range sizeMax {
		onNode := func(what string, kind kinds, apply func(*run, int) bool) {
			all = append(all, event{fmt.Sprintf("node %d %s", n+1, what), kind, n, func(r *run) bool { return apply(r, n) }})
		}
		onNode("stops", nodeStops, (*run).nodeStops)
		onNode("starts", recovery, (*run).nodeStarts)
		onNode("is marked out", nodeLeaves, (*run).nodeLeaves)
		onNode("is drained", nodeDrains, (*run).nodeDrains)
		onNode("is forgotten", nodeForgotten, (*run).nodeForgotten)
		onNode("joins", nodeJoins, (*run).nodeJoins)
		onNode("is restored", nodeRestored, (*run).nodeRestored)
		onNode("doubts its last writes", nodeDoubts, (*run).nodeDoubts)
		for i := range sizeMax {
			onDisk := func(what string, kind kinds, apply func(*run, int, int) bool) {
				onNode(fmt.Sprintf("disk %d %s", i, what), kind, func(r *run, n int) bool { return r.nodes[n].exists && apply(r, n, i) })
			}
			onDisk("fails", diskFails, (*run).diskFails)
			onDisk("returns", recovery, (*run).plugIn)
			onDisk("is forgotten", diskForgotten, (*run).diskForgotten)
			onDisk("is attached", diskAttached, (*run).diskAttached)
			onDisk("rots", diskRots, (*run).diskRots)
		}
	}
	for copies := uint8(1); copies <= sizeMax; copies++ {
		all = append(all,
			event{fmt.Sprintf("new bucket with %d copies", copies), bucketCreated, 0, func(r *run) bool { return r.bucketCreated(copies) }},
			event{fmt.Sprintf("policy change to %d copies", copies), policyChanged, 0, func(r *run) bool { return r.policyChanged(copies) }})
	}
	return all
}

func (r *run) eachRunning(do func(n int)) {
	for n := range r.nodes {
		if r.running(n) {
			do(n)
		}
	}
}

// background runs the Step that follows a change of the counts in use, and then all repairs.
func (r *run) background() {
	for n := range r.nodes {
		if r.running(n) && r.nodes[n].stepped != r.inUse() {
			r.stepNow(n)
		}
	}
	r.repair()
}

func (r *run) nodeStops(n int) bool {
	if !r.running(n) {
		return false
	}
	r.stop(n)
	return true
}

func (r *run) nodeStarts(n int) bool {
	if !r.nodes[n].exists || r.running(n) {
		return false
	}
	r.start(n)
	return true
}

func (r *run) nodeLeaves(n int) bool {
	r.nodes[n].applied = nil
	return r.command(change{"set", n, cmap.Out})
}

func (r *run) nodeDrains(n int) bool {
	return r.running(n) && r.command(change{"set", n, cmap.Decommission})
}

func (r *run) nodeForgotten(n int) bool {
	r.stop(n)
	r.nodes[n], r.harmed = node{}, r.truth.keys()
	return r.command(change{verb: "forget", node: n})
}

func (r *run) nodeJoins(n int) bool {
	x := &r.nodes[n]
	if x.exists || !slices.ContainsFunc(x.disks[:], func(d disk) bool { return d.state == spare }) {
		return false
	}
	x.exists = true
	for i := range x.disks {
		if d := &x.disks[i]; d.state == spare {
			d.state = inService
		}
	}
	r.takeAim(n)
	r.command(change{verb: "join", node: n})
	x.applied = r.cluster
	r.step(n, r.cluster.version-1, false)
	return true
}

// nodeRestored sets the disks of a node back to the snapshot, and starts it.
func (r *run) nodeRestored(n int) bool {
	if !r.nodes[n].exists || !r.snapshot[n].exists {
		return false
	}
	r.harmed = r.truth.keys()
	for i := range r.nodes[n].disks {
		d, old := &r.nodes[n].disks[i], r.snapshot[n].disks[i]
		if d.state == inService && old.state == inService {
			old.position = d.position
			*d = old
		}
		d.returning, d.needed = d.state >= inService, false
	}
	r.start(n)
	return true
}

// nodeDoubts restarts a node, which then stops claiming the last map under which it ran.
func (r *run) nodeDoubts(n int) bool {
	if !r.running(n) || r.copies[0] < 2 || len(r.cluster.Map.Members()) < 2 {
		return false
	}
	last := moment(r.cluster.version)
	r.start(n)
	for _, i := range r.look(n).disks {
		r.store(n, i, r.claim(r.claimOf(n, i, r.cluster).Doubted(1<<r.copies[0], last)), "doubt")
	}
	return true
}

func (r *run) diskFails(n, i int) bool {
	d := &r.nodes[n].disks[i]
	if d.state != inService {
		return false
	}
	if d.state = unplugged; !slices.ContainsFunc(r.nodes[n].disks[:], func(d disk) bool { return d.state == inService }) {
		return false
	}
	if r.running(n) {
		r.recordLoss(n, i)
		r.stepNow(n)
		r.command(change{verb: "touch"})
	}
	return true
}

func (r *run) plugIn(n, i int) bool {
	switch d := &r.nodes[n].disks[i]; d.state {
	case unplugged:
		d.state = inService
	case lost:
		if d.state, d.returning = inService, true; r.running(n) {
			r.did(n, i, "return")
			r.stepNow(n)
		}
	default:
		return false
	}
	return true
}

func (r *run) diskForgotten(n, i int) bool {
	if r.nodes[n].disks[i].state != lost || !r.running(n) {
		return false
	}
	r.nodes[n].disks[i], r.harmed = disk{position: Unplaced}, r.truth.keys()
	return true
}

func (r *run) diskAttached(n, i int) bool {
	if r.nodes[n].disks[i].state != spare || !r.running(n) {
		return false
	}
	r.nodes[n].disks[i] = disk{state: inService, position: Unplaced, since: r.cluster.version}
	r.stepNow(n)
	return true
}

// diskRots hides keys. A store finds that when it opens, so a running node restarts.
func (r *run) diskRots(n, i int) bool {
	d := &r.nodes[n].disks[i]
	if d.state < inService || d.claim == nil || d.records.keys()&^rotProof == 0 {
		return false
	}
	r.harmed = r.truth.keys()
	d.records, d.damage, d.intactFrom = d.records.only(whole(rotProof)), uint8(d.claim.Damage)+1, r.cluster.version+1
	if r.running(n) && d.state == inService {
		r.start(n)
	}
	return true
}

func (r *run) bucketCreated(copies uint8) bool {
	if r.copies[1] != 0 || r.inUse().Has(int(copies)) {
		return false
	}
	r.copies[1] = copies
	return true
}

func (r *run) policyChanged(copies uint8) bool {
	if r.stage != unconverted || copies == r.copies[0] {
		return false
	}
	r.newCopies, r.stage = copies, converting
	return r.command(change{verb: "touch"})
}
