package slots

import (
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// Slot is how one slot stands at this target. Its unexported methods need mu, unless they take it.
type Slot struct {
	t  *Table
	id ais.Slot

	mu sync.Mutex

	// The placement, which refresh replaces.
	m         *cmap.Map    // all other fields are true of it
	ranks     []cmap.Group // the placement history for the highest copy count
	placement *cmap.Memo   // of m
	tenures   []*Tenure    // one for each copy count that was used
	retired   []*Tenure    // invariant: each is over, and has operations that have not ended

	// ready: this target is the home, no other node can answer any more, and every interrupted write is on the whole
	// replica set. Only then is a write stamped, or a key reported absent. makeReady sets it, and unready clears it.
	ready bool
	since ais.Stamp // of the last takeover: what a ready home has stamped later is its own
	// parked: the last takeover has failed, and no other runs. The slot may then change its disk, which may be full.
	parked      bool
	warnedUnder ais.MapVersion // the last map under which Park asked for a warning

	// Operations under way.
	writes   []*Write   // stamped, and not yet on the whole replica set
	received []*Receipt // writes of homes that are being applied
	repairs  int        // between BeginRepair and EndRepair
	staged   int        // between Stage and Unstage

	// looked has the keys for which get-from-neighbor has run since the takeover. What it found is only in lookedIn.
	looked   map[Key]Looked
	lookedIn *volume.Store

	frozen chan struct{} // set while the slot changes its disk, and closed afterwards
}

// Key is the name of an object in its bucket.
type Key struct {
	Bucket ais.BucketID
	Name   string
}

// ID returns the number of the slot.
func (s *Slot) ID() ais.Slot { return s.id }

// Map returns the newest map.
func (s *Slot) Map() *cmap.Map {
	s.lock()
	defer s.mu.Unlock()
	return s.m
}

// lock takes mu, and brings the slot up to the newest map.
func (s *Slot) lock() {
	s.mu.Lock()
	s.refresh()
}

// refresh brings the slot up to the newest map.
func (s *Slot) refresh() {
	maps := s.t.opt.Maps
	m := maps.Load()
	if s.m == m {
		return
	}
	old := s.m
	s.m = m
	s.placement = maps.Placement(m)
	s.ranks = s.placement.Groups(s.id, ais.CopiesMax)
	if s.ready && !s.stayedHome(old) {
		s.unready()
	}
	for i, tn := range s.tenures {
		st := maps.Standing(m, s.id, tn.Copies())
		if tn.Standing().Same(st) {
			tn.latest.Store(st)
			continue
		}
		if tn.ops > 0 {
			tn.ended = make(chan struct{})
			s.retired = append(s.retired, tn)
		}
		s.tenures[i] = newTenure(st)
	}
}

// stayedHome reports whether this target was the home in every map from old to that of the slot.
func (s *Slot) stayedHome(old *cmap.Map) bool {
	if old.Generation() != s.m.Generation() || s.ranks[0].Version > old.Version() {
		return false // what was between is not known
	}
	for i := range s.ranks {
		if i+1 < len(s.ranks) && s.ranks[i+1].Version <= old.Version() {
			continue
		}
		if g := s.ranks[i].Nodes; len(g) == 0 || g[0] != s.t.opt.Self {
			return false
		}
	}
	return true
}

// home returns 0 if no replica is alive.
func (s *Slot) home() ais.NodeID {
	if g := s.ranks[len(s.ranks)-1].Nodes; len(g) > 0 {
		return g[0]
	}
	return 0
}

func (s *Slot) isHome() bool { return s.home() == s.t.opt.Self }

func (s *Slot) isReadyHome() bool { return s.isHome() && s.ready }

// rank returns the place of this target among the replicas, or CopiesMax if it is none of them.
func (s *Slot) rank() int { return replica.PlaceOf(s.t.opt.Self)(s.ranks[len(s.ranks)-1]) }

func (s *Slot) inSync(copies int) bool { return s.t.opt.Disks.InSync(s.id, copies) }

// busy reports whether an operation is under way that may stamp, or has.
func (s *Slot) busy() bool {
	return s.repairs > 0 || len(s.retired) > 0 || slices.ContainsFunc(s.tenures, func(tn *Tenure) bool { return tn.ops > 0 })
}

func (s *Slot) errNotHome() error {
	return ais.Errorf(ais.StaleMap, "the home of slot %d is node %s", s.id, s.home())
}

// refuseUnready turns a request away, and has the slot taken over before those that nobody waits for.
func (s *Slot) refuseUnready(kind ais.Kind) error {
	s.t.untaken.await(s.id)
	return ais.Errorf(kind, "slot %d is being taken over", s.id)
}

func (s *Slot) errFrozen() error {
	return ais.Errorf(ais.Unavailable, "slot %d is moving to another mountpath", s.id)
}
