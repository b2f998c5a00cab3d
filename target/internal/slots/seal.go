package slots

import (
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// Leases tells when the leases of other nodes have expired.
type Leases interface {
	// Now reads a clock that goes on while the machine sleeps.
	Now() ais.Instant
	// Longest returns how long any lease of the cluster may last.
	Longest() time.Duration
}

// Seal knows under which maps this target and the others are quiesced. It is safe for concurrent use.
type Seal struct {
	self   ais.NodeID
	leases Leases

	mu         sync.Mutex
	generation ais.Generation // of the maps
	done       ais.MapVersion // all that began here under an older map has ended
	// said has the maps of which others said so. That stays true, because maps are applied for good.
	said   map[ais.NodeID]ais.MapVersion
	asking map[ais.NodeID]bool
	// gone has the targets that were seen down since they were last alive: their leases have expired.
	gone map[ais.NodeID]bool
	// away has those that are not alive, and since when this target knows it: their leases are not renewed.
	away    map[ais.NodeID]ais.Instant
	applied []appliedMap // oldest first
}

type appliedMap struct {
	version ais.MapVersion
	at      ais.Instant
}

// appliedMax bounds Seal.applied. A slot whose epoch is older than all of them has been served long since.
const appliedMax = 1024

// NewSeal counts the first map as applied now.
func NewSeal(self ais.NodeID, leases Leases, first *cmap.Map) *Seal {
	s := &Seal{
		self:       self,
		leases:     leases,
		generation: first.Generation(),
		said:       map[ais.NodeID]ais.MapVersion{},
		asking:     map[ais.NodeID]bool{},
		gone:       map[ais.NodeID]bool{},
		away:       map[ais.NodeID]ais.Instant{},
	}
	s.note(first)
	return s
}

// note takes a newer map.
func (s *Seal) note(m *cmap.Map) {
	now := s.leases.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.applied); n == 0 || s.applied[n-1].version < m.Version() {
		if n == appliedMax {
			s.applied = append(s.applied[:0], s.applied[1:]...)
		}
		s.applied = append(s.applied, appliedMap{m.Version(), now})
	}
	if m.Generation() != s.generation { // what was said was said of other maps
		s.generation = m.Generation()
		s.done = 0
		clear(s.said)
		clear(s.gone)
		clear(s.away)
	}
	for _, n := range m.Targets() {
		switch n.State {
		case cmap.Down:
			s.gone[n.ID] = true
		case cmap.Out: // as it was before
		default:
			delete(s.gone, n.ID)
		}
		if n.State == cmap.Alive {
			delete(s.away, n.ID)
		} else if _, known := s.away[n.ID]; !known {
			s.away[n.ID] = now
		}
	}
}

func (s *Seal) quiesced(v ais.MapVersion) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.done = v
}

// Done returns the newest map under which this target is quiesced.
func (s *Seal) Done() ais.MapVersion {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.done
}

// BeginAsking returns the targets that must be asked about a map, and are not being asked yet. The caller asks each
// until KeepAsking reports false, or calls StopAsking.
func (s *Seal) BeginAsking(m *cmap.Map) (ids []ais.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range m.Targets() {
		if n.ID == s.self || n.State == cmap.Down || s.said[n.ID] >= m.Version() || s.asking[n.ID] {
			continue
		}
		s.asking[n.ID] = true
		ids = append(ids, n.ID)
	}
	return ids
}

// KeepAsking reports whether a target's answer about a map is still needed. If not, the asking has ended.
func (s *Seal) KeepAsking(id ais.NodeID, m *cmap.Map) bool {
	n, ok := m.Node(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !ok || n.State == cmap.Down || s.said[id] >= m.Version() {
		delete(s.asking, id)
		return false
	}
	return true
}

// StopAsking gives up on a target's answer.
func (s *Seal) StopAsking(id ais.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.asking, id)
}

// Heard notes that a target is quiesced under a map.
func (s *Seal) Heard(id ais.NodeID, v ais.MapVersion) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.said[id] = max(s.said[id], v)
}

// MayTakeOver reports whether no other node can answer for a slot any more: all that could under an older map use
// this one, or have no lease. Those in except are left out.
func (s *Seal) MayTakeOver(st *replica.Standing, except ...ais.NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range st.Before(s.self) {
		if s.said[id] >= st.Epoch() || s.gone[id] || slices.Contains(except, id) {
			continue
		}
		// Leases are granted only for the newest map. So a lease for an older one was requested before the newer one
		// was committed, which was before it was applied here. And a node that is not alive gets no renewal.
		since := s.appliedAt(st.Epoch())
		if away, ok := s.away[id]; ok {
			since = min(since, away)
		}
		if s.leases.Now() < since+ais.Instant(s.leases.Longest()) {
			return false
		}
	}
	return true
}

// appliedAt returns when this target first applied a map of a version or a later one. mu is held.
func (s *Seal) appliedAt(v ais.MapVersion) ais.Instant {
	for _, a := range s.applied {
		if a.version >= v {
			return a.at
		}
	}
	return s.applied[len(s.applied)-1].at
}
