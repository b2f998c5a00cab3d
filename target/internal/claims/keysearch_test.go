package claims

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/ais/ais/cmap"
)

// keyFamily is all traces in which clients send some requests in order, and up to so many faults occur.
type keyFamily struct {
	nodeCount, copies int
	script            []request
	kinds             keyFaults
	faultsMax         uint8
	without           rule     // the rules that are removed
	with              proposal // and those that are added
}

func (f keyFamily) has(r rule) bool { return f.without&r == 0 }

func (f keyFamily) String() string {
	return fmt.Sprintf("%d nodes, %d copies, %v, %d faults", f.nodeCount, f.copies, f.script, f.faultsMax)
}

// keyEvent is one step of a trace. It is impossible if it changes nothing.
type keyEvent struct {
	name     string
	isFault  bool
	optional bool // the cluster must recover without it
	apply    func(*play)
}

func (f keyFamily) events() []keyEvent {
	all := []keyEvent{
		{name: "a request begins", optional: true, apply: func(p *play) {
			if int(p.requests) < len(f.script) {
				p.request(f.script[p.requests])
			}
		}},
		{name: "it is acknowledged", apply: (*play).acknowledge},
		{name: "the watermark advances", apply: (*play).commit},
		{name: "the home takes over", apply: (*play).takeOver},
		{name: "the map settles", apply: (*play).settle},
		{name: "a disk returns", apply: (*play).returnDisk},
	}
	for n := range f.nodeCount {
		add := func(what string, e keyEvent, apply func(*play, int)) {
			e.name = fmt.Sprintf("node %d %s", n+1, what)
			e.apply = func(p *play) {
				if !e.isFault || p.nodes[n].running {
					apply(p, n)
				}
			}
			all = append(all, e)
		}
		addFault := func(what string, kind keyFaults, apply func(*play, int)) {
			if f.kinds&kind != 0 {
				add(what, keyEvent{isFault: true, optional: true}, apply)
			}
		}
		add("confirms the write", keyEvent{}, (*play).deliver)
		if f.kinds&lostWrites == 0 { // otherwise a node may serve old values until the cluster has recovered
			add("is read", keyEvent{optional: true}, (*play).read)
		}
		add("finds equal digests", keyEvent{}, (*play).compare)
		add("scans", keyEvent{}, (*play).startPass)
		add("continues its backfill", keyEvent{}, (*play).continuePass)
		add("loses its source", keyEvent{optional: true}, func(p *play, n int) { p.nodes[n].pass = keyPass{} })
		add("finds damage", keyEvent{}, (*play).repair)
		add("starts", keyEvent{}, (*play).start)
		add("is marked down", keyEvent{}, func(p *play, n int) { p.mark(n, cmap.Down) })
		if f.tries(holdersOfferRows) {
			add("offers its rows", keyEvent{}, func(p *play, n int) { p.offerToHome(n) })
		}
		if f.kinds&markedOut != 0 {
			add("is marked out", keyEvent{}, func(p *play, n int) { p.mark(n, cmap.Out) })
		}
		addFault("crashes", crashes, (*play).stop)
		addFault("crashes before its sync", crashes, (*play).crashEarly)
		addFault("is cut off", cutOffs, (*play).cutOff)
		addFault("crashes and loses its watermark", lostWatermarks, (*play).loseWatermark)
		addFault("crashes and loses its last write", lostWrites, (*play).loseWrite)
		addFault("crashes and loses the new write", unconfirmedLosses, (*play).loseUnconfirmedWrite)
		addFault("loses a put as torn", tornWrites, (*play).tear)
		addFault("gets a damaged record", unreadableRows, (*play).damage)
	}
	return all
}

// keyTrace leads to a keyWorld.
type keyTrace struct {
	earlier *keyTrace
	event   *keyEvent
	effects int // the event fails after so many, and a fault follows; 0 if it completes
}

type keyState struct {
	keyWorld
	trace *keyTrace
}

type keySearch struct {
	keyFamily
	*tables
	checker checker
	seed    maphash.Seed
	seen    map[uint64]struct{}
	next    []keyState
	scratch play
}

// explore searches until no event leads to a new state. It returns a shortest trace to a violation, or "".
func (f keyFamily) explore(t *tables) (counterexample string, states int) {
	s := &keySearch{keyFamily: f, tables: t, checker: checker{}, seed: maphash.MakeSeed(), seen: map[uint64]struct{}{}}
	s.scratch.keySearch = s
	s.scratch.begin()
	s.visit(s.scratch.keyWorld, keyTrace{})
	events := f.events()
	for len(s.next) > 0 {
		level := s.next
		s.next = nil
		for k := range level {
			var path keyTrace
			if v := violated(func() { s.expand(&level[k], events, &path) }); v != "" {
				return fmt.Sprintf("%s\n%s", v, s.replay(&path)), len(s.seen)
			}
		}
	}
	return "", len(s.seen)
}

// expand tries all events in a state. It leaves in path the one that it was trying.
func (s *keySearch) expand(from *keyState, events []keyEvent, path *keyTrace) {
	interrupted := from.trace.effects > 0
	atRest := !interrupted
	p := &s.scratch
	for i := range events {
		e := &events[i]
		if interrupted && !e.isFault || e.isFault && from.faults == s.faultsMax {
			continue
		}
		*path = keyTrace{earlier: from.trace, event: e}
		if !p.try(from.keyWorld, e) {
			continue
		}
		atRest = atRest && e.optional
		s.visit(p.keyWorld, *path)
		for k, w := range p.interrupted {
			if w != p.keyWorld && !e.isFault && w.cluster == from.cluster && w.pending == from.pending {
				s.visit(w, keyTrace{from.trace, e, k + 1})
			}
		}
	}
	if atRest {
		*path = *from.trace
		p.keyWorld = from.keyWorld
		p.checkAtRest()
	}
}

// try applies an event to a world, and reports whether that changes it.
func (p *play) try(w keyWorld, e *keyEvent) bool {
	p.keyWorld = w
	p.interrupted = p.interrupted[:0]
	e.apply(p)
	if p.keyWorld == w {
		return false
	}
	if e.isFault {
		p.faults++
		p.hopeless = p.hopeless || slices.ContainsFunc(w.nodes[:], func(x keyNode) bool { return x.store[objectPlace].damaged })
	}
	return true
}

func (s *keySearch) visit(w keyWorld, path keyTrace) {
	sum := maphash.Comparable(s.seed, w)
	if path.effects > 0 {
		sum = ^sum // it has fewer successors
	}
	if _, seen := s.seen[sum]; !seen {
		s.seen[sum] = struct{}{}
		s.next = append(s.next, keyState{w, &path})
	}
}

// checkAtRest checks a state in which all nodes run and no recovery is left to do.
func (p *play) checkAtRest() {
	if p.hopeless {
		return
	}
	home, serves := p.servingHome()
	if !serves {
		p.fail("no node takes the slot over")
	}
	for _, n := range p.members() {
		if !p.inSync(n) {
			p.fail("node %d does not get in sync", n+1)
		}
		if p.nodes[n].store.digest() != p.nodes[home].store.digest() {
			p.fail("node %d is in sync, but differs from the home", n+1)
		}
		p.read(n)
	}
}

// replay returns the events of a trace, each with the world after it.
func (s *keySearch) replay(last *keyTrace) string {
	var path []*keyTrace
	for x := last; x.event != nil; x = x.earlier {
		path = append(path, x)
	}
	var story strings.Builder
	p := &play{keySearch: s}
	p.begin()
	for _, x := range slices.Backward(path) {
		story.WriteString("  " + x.event.name + "\n")
		violated(func() { p.try(p.keyWorld, x.event) })
		if x.effects > 0 {
			fmt.Fprintf(&story, "  but only up to effect %d\n", x.effects)
			p.keyWorld = p.interrupted[x.effects-1]
		}
		story.WriteString(p.describe(s.copies))
	}
	return story.String()
}
