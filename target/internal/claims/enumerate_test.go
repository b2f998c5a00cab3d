package claims

import (
	"fmt"
	"hash/maphash"
	"math/bits"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// shape is a cluster at the start of a trace: settled, in sync, and with one bucket.
type shape struct {
	nodes, disks, copies int
	// late is a node or disk that is not there yet, counted from 1. It can join, or be attached to each node.
	lateNode, lateDisk int
}

// shapes returns all combinations of the digits in three strings.
func shapes(nodes, disks, copies string) (all []shape) {
	for _, n := range nodes {
		for _, d := range disks {
			for _, c := range copies {
				all = append(all, shape{nodes: int(n - '0'), disks: int(d - '0'), copies: int(c - '0')})
			}
		}
	}
	return all
}

// family is a set of traces: all sequences of some kinds of events, from some shapes.
type family struct {
	shapes  []shape
	kinds   kinds
	events  int
	faults  uint8 // at most so many events are of the kinds; the others are recovery
	crashes uint8 // at most so many events end in a crash
	faulty  int   // at most so many nodes have disk events; 0 is all
}

// trace leads to a world.
type trace struct {
	earlier *trace
	shape   shape
	event   *event
	crash   int // the event ends after so many effects; 0 if it completes
	restart bool
}

type search struct {
	*testing.T
	family
	tables *tables
	seed   maphash.Seed
	seen   map[uint64]struct{}
	run    run // reused by expand
	next   []reached
	last   bool // no event follows
}

type reached struct {
	world
	trace *trace
}

// enumerate searches breadth first, so the first failure has a shortest trace. AIS_FAULTS allows so many more faults.
func enumerate(t *testing.T, f family) {
	more, _ := strconv.Atoi(os.Getenv("AIS_FAULTS"))
	f.faults += uint8(more)
	defer debug.SetGCPercent(debug.SetGCPercent(300))
	s := &search{T: t, family: f, tables: newTables(), seed: maphash.MakeSeed(), seen: map[uint64]struct{}{}}
	for _, x := range f.shapes {
		for _, x := range x.variants(f.kinds) {
			r, path := &run{tables: s.tables}, &trace{shape: x}
			s.try(path, func() { r.begin(x); s.visit(r, *path) })
		}
	}
	all := slices.DeleteFunc(events(), func(e event) bool { return e.kind&^f.kinds != 0 })
	for depth := 1; depth <= f.events; depth++ {
		level := s.next
		s.next, s.last = nil, depth == f.events
		for k := range level {
			for e := range all {
				s.expand(&level[k], &all[e])
			}
		}
	}
	t.Logf("%d states", len(s.seen))
}

// variants adds the shapes in which a node can join or a disk can be attached.
func (x shape) variants(k kinds) []shape {
	all := []shape{x}
	for i := 1; i <= sizeMax; i++ {
		if k&nodeJoins != 0 && x.nodes > 1 && i <= x.nodes {
			all = append(all, shape{x.nodes, x.disks, x.copies, i, 0})
		}
		if k&diskAttached != 0 && x.disks > 1 && i <= x.disks {
			all = append(all, shape{x.nodes, x.disks, x.copies, 0, i})
		}
	}
	return all
}

func (r *run) begin(x shape) {
	r.cluster, r.copies[0] = r.empty, uint8(x.copies)
	for n := range x.nodes {
		for i := range r.nodes[n].disks {
			if r.nodes[n].disks[i].position = Unplaced; i < x.disks && i+1 != x.lateDisk {
				r.nodes[n].disks[i].state = spare
			}
		}
		if n+1 != x.lateNode {
			r.nodeJoins(n)
		}
		if x.lateDisk != 0 {
			r.nodes[n].disks[x.lateDisk-1].state = spare
		}
	}
	r.heal()
	r.writeRound()
	nodes := r.nodes
	r.snapshot = &nodes
}

func (s *search) expand(from *reached, e *event) {
	r := &s.run
	*r = run{world: from.world, crashed: r.crashed[:0], tables: s.tables, crashing: from.crashes < s.crashes}
	if e.kind != recovery && int(s.faults) < s.events {
		if r.faults++; r.faults > s.faults {
			return
		}
	}
	if e.kind&diskKinds != 0 && s.faulty != 0 {
		if r.faulty |= 1 << e.node; bits.OnesCount8(r.faulty) > s.faulty {
			return
		}
	}
	path := trace{earlier: from.trace, event: e}
	s.try(&path, func() {
		if !e.apply(r) {
			return
		}
		crashed := r.crashed
		r.crashing = false
		r.writeRound()
		s.visit(r, path)
		for k := range crashed {
			for _, path.restart = range []bool{true, false} {
				path.crash = k + 1
				r.crash(crashed[k], path.restart)
				r.writeRound()
				s.visit(r, path)
			}
		}
	})
}

// crash continues from the middle of an event. The node restarts at once, or the primary marks it down.
func (r *run) crash(c crash, restart bool) {
	r.world = c.world
	r.crashes++
	r.nodes[c.node].applied = nil
	if r.applyMap(); restart {
		r.start(c.node)
	} else {
		r.stop(c.node)
	}
}

func (s *search) visit(r *run, path trace) {
	sum := maphash.Comparable(s.seed, r.world)
	if _, seen := s.seen[sum]; seen {
		return
	}
	s.seen[sum] = struct{}{}
	before := r.world
	r.check()
	if r.heal(); !s.last {
		kept := path
		s.next = append(s.next, reached{before, &kept})
	}
}

// try ends the test with the trace if do violates an invariant.
func (s *search) try(path *trace, do func()) {
	if v := violated(do); v != "" {
		s.Fatalf("%s\n%s", v, s.replay(*path))
	}
}

func violated(do func()) (v violation) {
	defer func() {
		if x := recover(); x != nil {
			var ok bool
			if v, ok = x.(violation); !ok {
				panic(x)
			}
		}
	}()
	do()
	return ""
}

// replay returns the events of a trace, and then each with its effects and the world after it.
func (s *search) replay(last trace) string {
	var path []*trace
	for x := &last; x != nil; x = x.earlier {
		path = append(path, x)
	}
	slices.Reverse(path)
	r, summary := &run{tables: s.tables}, fmt.Sprintf("%+v", path[0].shape)
	tell := func(text string) { r.story = append(r.story, r.String(), "  "+text+"\n") }
	violated(func() {
		r.begin(path[0].shape)
		for _, x := range path[1:] {
			tell(x.event.name)
			summary += "; " + x.event.name
			told := len(r.story)
			r.crashing, r.crashed = true, nil
			if x.event.apply(r); x.crash != 0 {
				text := fmt.Sprintf("node %d crashes after effect %d (restarts: %v)", r.crashed[x.crash-1].node+1, x.crash, x.restart)
				r.story, summary = append(r.story[:told+x.crash], "  "+text+"\n"), summary+", and "+text
				r.crash(r.crashed[x.crash-1], x.restart)
			}
			r.writeRound()
		}
		r.check()
		tell("the faults end")
		r.heal()
	})
	return summary + "\n" + strings.Join(r.story, "") + r.String()
}
