package tolerance

import (
	"fmt"
	"math/bits"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
)

// This file models the maintenance of one set of 2+1 on four nodes. Package spread makes each decision, and exposure
// gives each answer. A copy, a rebuild and the removal of a source are separate steps, in any order. Each step follows
// a current plan, and nothing fails after the start.

// The map gives shard 0 to node A, 1 to B and 2 to C. Only A has two disks.
const (
	modelDisks  = 5
	modelShards = 3
	modelData   = 2
)

func diskName(disk int) string { return [modelDisks]string{"A1", "A2", "B", "C", "D"}[disk] }

// spots has the shards of each disk, a bit for each.
type spots [modelDisks]uint32

// outside counts the shards that are left without some disks.
func (at spots) outside(disks ...int) int {
	var left uint32
	for disk, shards := range at {
		if !slices.Contains(disks, disk) {
			left |= shards
		}
	}
	return bits.OnesCount32(left)
}

func (at spots) String() string {
	var files []string
	for disk, shards := range at {
		for shard := range modelShards {
			if shards>>shard&1 != 0 {
				files = append(files, fmt.Sprintf("%d@%s", shard, diskName(disk)))
			}
		}
	}
	return fmt.Sprint(files)
}

// allStarts returns each way to put the shards on the disks once, or to lose them.
func allStarts() []spots {
	starts := []spots{{}}
	for shard := range modelShards {
		for _, at := range starts {
			for disk := range at {
				next := at
				next[disk] |= 1 << shard
				starts = append(starts, next)
			}
		}
	}
	return starts
}

// world is what stays the same while shards move.
type world struct {
	*cluster
	name  string
	room  [modelDisks]int // for so many shards of the set
	owner [modelDisks]ais.NodeID
	disks [modelDisks]*Disk
	work  map[spots]work
}

// work is what maintenance can do next.
type work struct {
	copies, drops []spots
	rebuildWaits  bool // for room or for its holder
}

// allWorlds has at most one drain, decommission or maintenance in each. The first of the roomy ones has none.
func allWorlds(t *testing.T) (roomy, scarce []*world) {
	base := newCluster(t, "aaaa")
	for _, r := range base.Reports { // slots are not modelled
		r.Replicas = nil
		for i := range r.Disks {
			r.Disks[i].Shares = nil
		}
	}
	draining := func(room [modelDisks]int) *world {
		w := newWorld(base, "A1 drains", room)
		w.disks[0].Draining = true
		return w
	}
	inState := func(disk int, state cmap.State, room [modelDisks]int) *world {
		w := newWorld(base, fmt.Sprintf("%.1s in %v", diskName(disk), state), room)
		w.setState(w.owner[disk], state)
		return w
	}
	ample := [modelDisks]int{3, 3, 3, 3, 3}
	roomy = []*world{newWorld(base, "all alive", ample), draining(ample), inState(2, cmap.Decommission, ample), inState(2, cmap.Maintenance, ample)}
	scarce = []*world{draining([modelDisks]int{1, 1, 1, 0, 0}), inState(0, cmap.Decommission, [modelDisks]int{1, 1, 1, 1, 1})}
	return roomy, scarce
}

func newWorld(base *cluster, name string, room [modelDisks]int) *world {
	c := *base
	h := c.holders
	w := &world{cluster: &c, name: fmt.Sprintf("%s, room %v", name, room), room: room, work: map[spots]work{}}
	w.owner = [modelDisks]ais.NodeID{h[0], h[0], h[1], h[2], 1 + 2 + 3 + 4 - h[0] - h[1] - h[2]}
	c.Survey = c.edit(func(r *Report) *Report {
		next := *r
		next.Disks = slices.Clone(r.Disks)
		if r.Node != h[0] {
			next.Disks = next.Disks[:1]
		}
		return &next
	})
	w.disks[0] = &c.report(h[0]).Disks[0]
	for disk := 1; disk < modelDisks; disk++ {
		disks := c.report(w.owner[disk]).Disks
		w.disks[disk] = &disks[len(disks)-1]
	}
	return w
}

func (w *world) hasRoom(at spots, disk int) bool { return bits.OnesCount32(at[disk]) < w.room[disk] }

func (w *world) mustEmpty(disk int) bool {
	return w.disks[disk].Draining || w.inState(w.owner[disk], cmap.Decommission)
}

// show puts a state into the reports, and returns it as package spread sees it.
func (w *world) show(at spots) []spread.Node {
	for disk, d := range w.disks {
		d.Room = 0
		if w.hasRoom(at, disk) {
			d.Room = 1
		}
		d.Ample = d.Room
		d.Shards = nil
		for shard := range modelShards {
			if at[disk]>>shard&1 != 0 {
				d.Shards = append(d.Shards, w.set.Volume(shard))
			}
		}
	}
	layout := w.emptyLayout()
	w.layOut(layout, w.shardFiles()[w.set], 1)
	return layout
}

// next follows package erasure: Sets.rebuild, Sets.passOn and Sets.shift.
func (w *world) next(at spots) work {
	todo, known := w.work[at]
	if known {
		return todo
	}
	layout := w.show(at)
	plan := spread.Place(w.Map, w.set, layout)
	for shard, holder := range plan.Holders {
		bit := uint32(1) << shard
		exists := slices.ContainsFunc(at[:], func(shards uint32) bool { return shards&bit != 0 })
		rebuilds := !exists && at.outside() >= modelData && plan.Full&bit == 0 && w.inState(holder, cmap.Alive)
		todo.rebuildWaits = todo.rebuildWaits || !exists && !rebuilds
		delivered := shardsOn(layout[holder-1].Disks)&bit != 0
		for _, n := range layout {
			first := slices.Index(w.owner[:], n.ID)
			keep := spread.Keep(n.Disks, shard, 1)
			if n.ID == holder && (rebuilds || plan.Ready&bit != 0) {
				keep = spread.Pick(n.Disks, shard, 1, exists && plan.Shared&bit == 0)
			}
			if keep < 0 {
				continue
			}
			// A node passes shards on first, and ends one move between its disks before the next.
			passesOn := n.ID != holder && (delivered || plan.Ready&bit != 0)
			shiftWaits := shardsOn(n.Disks)&bit != 0 && (passesOn || at[0]&at[1] != 0)
			if n.Disks[keep].Shards&bit == 0 && w.hasRoom(at, first+keep) && !shiftWaits {
				copied := at
				copied[first+keep] |= bit
				todo.copies = append(todo.copies, copied)
			}
			kept := n.Disks[keep].Shards&bit != 0 && !n.Disks[keep].Leaving
			for i, d := range n.Disks {
				if d.Shards&bit != 0 && (delivered && n.ID != holder || kept && i != keep) {
					dropped := at
					dropped[first+i] &^= bit
					todo.drops = append(todo.drops, dropped)
				}
			}
		}
	}
	w.work[at] = todo
	return todo
}

// moveRules are the two halves of the design: when a move keeps its source, and how a removal is judged.
type moveRules struct {
	keepsSource func(w *world, at spots) bool
	allows      verdict
}

type verdict func(w *world, at spots, x Removal) bool

func never(*world, spots) bool { return false }

// whileIncomplete makes an exception for a set that cannot be rebuilt, or no drain would end beside one.
func whileIncomplete(_ *world, at spots) bool { return at.outside() == modelData }

// whileRebuildCanGoOn makes a further exception, so that nothing waits for room or for an absent node.
func whileRebuildCanGoOn(w *world, at spots) bool {
	return whileIncomplete(w, at) && !w.next(at).rebuildWaits
}

func (w *world) exposure(at spots, x Removal) *exposure {
	w.show(at)
	e := newExposure(nil, w.Survey, x)
	e.byCount[w.spec.Copies] = exposedSlots{}
	return e
}

func (w *world) harmless(e *exposure) bool {
	unavailable, lost := e.of(w.spec)
	return unavailable.Sets == 0 && lost.Sets == 0
}

// asTheyLie counts the shards where they are now.
func asTheyLie(w *world, at spots, x Removal) bool { return w.harmless(w.exposure(at, x)) }

// onlyAtRest is the product's answer.
func onlyAtRest(w *world, at spots, x Removal) bool {
	w.show(at)
	repair := w.Repair()
	return repair.Move == 0 && !repair.shifts && asTheyLie(w, at, x)
}

func (r moveRules) steps(w *world, at spots) []spots {
	todo := w.next(at)
	if r.keepsSource(w, at) {
		return todo.copies
	}
	return slices.Concat(todo.copies, todo.drops)
}

// reach returns a shortest path to each state that follows from some, the shortest first.
func (r moveRules) reach(w *world, starts ...spots) (paths [][]spots) {
	seen := map[spots]bool{}
	for _, at := range starts {
		seen[at] = true
		paths = append(paths, []spots{at})
	}
	for i := 0; i < len(paths); i++ {
		for _, next := range r.steps(w, last(paths[i])) {
			if !seen[next] {
				seen[next] = true
				paths = append(paths, append(slices.Clip(paths[i]), next))
			}
		}
	}
	return paths
}

func last(path []spots) spots { return path[len(path)-1] }

// removal names whole nodes, unless it has only one disk of A.
func (w *world) removal(of []int) Removal {
	x := Removal{Disks: map[ais.NodeID][]ais.MountpathID{}}
	for _, disk := range of {
		id := w.owner[disk]
		if disk < 2 && !slices.Contains(of, 1-disk) {
			x.Disks[id] = []ais.MountpathID{w.disks[disk].ID}
		} else if !x.hasNode(id) {
			x.Nodes = append(x.Nodes, id)
		}
	}
	return x
}

func oneNode() [][]int { return [][]int{{0, 1}, {2}, {3}, {4}} }

func oneDisk() [][]int { return [][]int{{0}, {1}} }

func twoNodes() [][]int { return [][]int{{0, 1, 2}, {0, 1, 3}, {0, 1, 4}, {2, 3}, {2, 4}, {3, 4}} }

// trace is a counterexample. The zero value is none.
type trace struct {
	steps int
	text  string
}

func (t *trace) beatenBy(path []spots) bool { return t.text == "" || len(path) < t.steps }

// offer keeps the shorter one.
func (t *trace) offer(w *world, path []spots, disks []int) {
	if !t.beatenBy(path) {
		return
	}
	t.steps = len(path)
	t.text = fmt.Sprintf("%s: %v", w.name, path)
	for _, disk := range disks {
		t.text += ", without " + diskName(disk)
	}
}

// judge calls visit for each state and each removal that leaves the set readable in that state. harm is a shortest path
// to a state in which it does not, or nil.
func (r moveRules) judge(w *world, removals [][]int, visit func(at spots, disks []int, harm []spots)) {
	for _, path := range r.reach(w, allStarts()...) {
		at := last(path)
		futures := r.reach(w, at)
		for _, disks := range removals {
			if at.outside(disks...) < modelData {
				continue
			}
			var harm []spots
			if i := slices.IndexFunc(futures, func(p []spots) bool { return last(p).outside(disks...) < modelData }); i >= 0 {
				harm = futures[i]
			}
			visit(at, disks, harm)
		}
	}
}

// wrongYes finds a removal that is allowed, and that maintenance then makes harmful.
func (r moveRules) wrongYes(worlds []*world, removals [][]int) (found trace) {
	for _, w := range worlds {
		r.judge(w, removals, func(at spots, disks []int, harm []spots) {
			if harm != nil && found.beatenBy(harm) && r.allows(w, at, w.removal(disks)) {
				found.offer(w, harm, disks)
			}
		})
	}
	return found
}

// endlessNo finds a state without work left in which a harmless removal is refused.
func (r moveRules) endlessNo(worlds []*world) (found trace) {
	for _, w := range worlds {
		r.judge(w, oneNode(), func(at spots, disks []int, _ []spots) {
			x := w.removal(disks)
			if len(r.steps(w, at)) == 0 && asTheyLie(w, at, x) && !r.allows(w, at, x) {
				found.offer(w, []spots{at}, disks)
			}
		})
	}
	return found
}

// stall finds a state from which the work cannot end. It has ended when no step is left, and done holds.
func (r moveRules) stall(worlds []*world, done func(*world, spots) bool) (found trace) {
	for _, w := range worlds {
		ended := func(p []spots) bool { return len(r.steps(w, last(p))) == 0 && done(w, last(p)) }
		for _, path := range r.reach(w, allStarts()...) {
			futures := r.reach(w, last(path))
			if !slices.ContainsFunc(futures, ended) {
				found.offer(w, slices.Concat(path, futures[len(futures)-1][1:]), nil)
			}
		}
	}
	return found
}

// drained reports whether a disk that must be emptied keeps only shards that have no other place.
func drained(w *world, at spots) bool {
	for from := range at {
		for to := range at {
			stays := !w.mustEmpty(to) && w.inState(w.owner[to], cmap.Alive)
			if w.mustEmpty(from) && stays && (at[from]&at[to] != 0 || at[from] != 0 && w.hasRoom(at, to)) {
				return false
			}
		}
	}
	return true
}

// rebuilt reports whether a set is complete, or would not become so even if no source were kept.
func rebuilt(w *world, at spots) bool {
	complete := func(path []spots) bool { return last(path).outside() == modelShards }
	futures := moveRules{keepsSource: never}.reach(w, at)
	return complete(futures[0]) || !slices.ContainsFunc(futures, complete)
}

func TestModelOfMoves(t *testing.T) {
	roomy, scarce := allWorlds(t)
	all := slices.Concat(roomy, scarce)
	product := moveRules{never, onlyAtRest}
	blind := moveRules{never, asTheyLie}
	keeping := moveRules{whileIncomplete, asTheyLie}
	yielding := moveRules{whileRebuildCanGoOn, asTheyLie}
	for _, test := range []struct {
		claim string
		found trace
		holds bool
	}{
		{"no move makes a yes wrong", product.wrongYes(all, slices.Concat(oneNode(), oneDisk(), twoNodes())), true},
		{"the answer is known once the moves end", product.endlessNo(roomy), true},
		{"drains end", product.stall(all, drained), true},
		{"rebuilds end", product.stall(all, rebuilt), true},
		{"moves can be ignored", blind.wrongYes(roomy[:1], oneNode()), false},

		{"kept sources protect a node in their place", keeping.wrongYes(roomy[:1], oneNode()), true},
		{"they protect two nodes", keeping.wrongYes(roomy[:1], twoNodes()), false},
		{"they protect a disk", keeping.wrongYes(roomy[:2], oneDisk()), false},
		{"they let drains end", keeping.stall(scarce, drained), false},
		{"they let rebuilds end", keeping.stall(scarce, rebuilt), false},

		{"sources that yield to a waiting rebuild let drains end", yielding.stall(scarce, drained), true},
		{"they protect a node", yielding.wrongYes(roomy[3:], oneNode()), false},
	} {
		holds := test.found == trace{}
		if holds != test.holds {
			t.Errorf("%s: got %t, want %t. %s", test.claim, holds, test.holds, test.found.text)
		} else if !holds {
			t.Logf("not true that %s. %s", test.claim, test.found.text)
		}
	}
}
