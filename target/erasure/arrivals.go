package erasure

import (
	"maps"
	"sync"

	"github.com/ais/ais"
)

// arrivalsKept is for how many map versions the arrivals are remembered.
const arrivalsKept = 4096

// arrivals counts the bytes of the moved and rebuilt shards that other nodes have sent, by this node's map version.
type arrivals struct {
	mu    sync.Mutex
	bytes map[ais.MapVersion]int64
}

func (a *arrivals) add(under ais.MapVersion, bytes int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.bytes == nil {
		a.bytes = map[ais.MapVersion]int64{}
	}
	if _, known := a.bytes[under]; !known {
		maps.DeleteFunc(a.bytes, func(v ais.MapVersion, _ int64) bool { return v+arrivalsKept < under })
	}
	a.bytes[under] += bytes
}

// Received returns the bytes of the shards of existing sets that have arrived under a map version.
func (s *Sets) Received(under ais.MapVersion) int64 {
	s.arrivals.mu.Lock()
	defer s.arrivals.mu.Unlock()
	return s.arrivals.bytes[under]
}
