//go:build simulation

package thrash

import (
	"math/rand/v2"
	"slices"
	"time"
)

// fault is a step that is being performed.
type fault struct {
	*world
	action action
	server *server
	bay    *bay
	random *rand.Rand

	holds  any     // no other fault can use this meanwhile
	outage bool    // the server, or one of its disks, may not serve
	wasOut absence // of the server, when that outage began
	undo   func()  // nil if nothing lasts
}

// What a fault can hold, beside a *bay.
type (
	processOf struct{ *server }
	linksOf   struct{ *server }
	setting   string
)

func (w *world) perform(a action) {
	if a.kind == kindEnd {
		w.endFault(a.label)
		return
	}
	targets := w.targets()
	f := &fault{world: w, action: a, server: targets[a.node%len(targets)], random: rand.New(rand.NewPCG(uint64(a.variant), 0))}
	f.bay = f.server.bays[a.disk%len(f.server.bays)]
	w.say("step %v: %s%s", a, f.server.name(), f.bay.Dir())
	if !kindNamed(a.kind).begin(f) {
		w.say("step %d does not apply", a.label)
		return
	}
	f.count(1)
	w.challenger.noteStep()
	if f.undo != nil {
		w.lasting = append(w.lasting, f)
	}
}

func (f *fault) count(n int) { f.ledger.fault(f.action.kind, func(c *Fault) { c.Done += n }) }

func (w *world) endFault(label int) {
	i := slices.IndexFunc(w.lasting, func(f *fault) bool { return f.action.label == label })
	if i < 0 {
		return
	}
	f := w.lasting[i]
	w.exposure.noteAdmissions()
	if f.outage && !w.exposure.exceeded && !w.blind && (f.oneIn(3) || w.shape.filled > 0) {
		f.checkService()
	}
	w.lasting = slices.Delete(w.lasting, i, i+1)
	w.say("step %d, %s, ends", label, f.action.kind)
	w.challenger.noteStep()
	f.undo()
	if f.action.kind == kindSplit {
		w.endFault(label) // it has a part for each server
	}
}

// checkService requires answers during an outage that ais has allowed. A full cluster first gets the time to run out of space.
func (f *fault) checkService() {
	if f.shape.filled > 0 {
		f.wait(3 * time.Second)
	}
	f.checkContent()
}

// beside returns a part of the same step that hits another server.
func (f *fault) beside(s *server) *fault {
	return &fault{world: f.world, action: f.action, server: s, random: f.random}
}

func (w *world) endFaults() {
	for len(w.lasting) > 0 {
		w.endFault(w.lasting[0].action.label)
	}
}

func (w *world) targets() []*server {
	return slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return s.gateway })
}

// take reserves something for this fault, if no other has it.
func (f *fault) take(what any) bool {
	f.holds = what
	return !f.held(what)
}

func (w *world) held(what any) bool {
	return slices.ContainsFunc(w.lasting, func(f *fault) bool { return f.holds == what })
}

// reachable reports whether no fault keeps a server from answering.
func (w *world) reachable(s *server) bool {
	starts := s.gateway || slices.ContainsFunc(s.bays, func(b *bay) bool { return !b.away })
	return s.process != nil && starts && !w.held(processOf{s}) && !w.held(linksOf{s})
}

// oneIn decides on a detail of the fault.
func (f *fault) oneIn(n int) bool { return f.random.IntN(n) == 0 }

// upTo draws a duration.
func (f *fault) upTo(longest time.Duration) time.Duration {
	return time.Duration(f.random.Int64N(int64(longest)))
}
