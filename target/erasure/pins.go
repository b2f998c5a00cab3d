package erasure

import (
	"sync"

	"github.com/ais/ais"
)

// Pins are the sets that this node needs although none of its stores may: for an upload or a download.
type Pins struct {
	released func(ais.VolumeID) // called under mu

	mu   sync.Mutex
	sets map[ais.SetID]*pin
}

type pin struct {
	users int
	told  bool // a holder may have kept the set only because of this pin
}

// Pin has this node refer to a set until unpin is called.
func (s *Pins) Pin(set ais.SetID) (unpin func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sets[set] == nil {
		s.sets[set] = &pin{}
	}
	p := s.sets[set]
	p.users++
	return sync.OnceFunc(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if p.users--; p.users > 0 {
			return
		}
		if delete(s.sets, set); p.told {
			s.released(set.Volume(0))
		}
	})
}

// Pinned reports whether a set is pinned. If so, its holders are told when that ends.
func (s *Pins) Pinned(set ais.SetID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.sets[set]
	if p != nil {
		p.told = true
	}
	return p != nil
}
