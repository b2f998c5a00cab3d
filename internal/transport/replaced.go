package transport

import (
	"maps"
	"sync"
	"time"

	"github.com/ais/ais"
)

// replacedFor is how long an address is not dialed again after another node has answered there.
const replacedFor = 3 * time.Second

// replaced remembers addresses at which another node answers. A reinstalled machine stays in the map under its old id
// until that is forgotten, and without this every message to the old id would cost both sides a TLS handshake.
type replaced struct {
	mu   sync.Mutex
	seen map[Address]replacement
}

type replacement struct {
	by ais.NodeID
	at time.Time
}

func (r *replaced) note(to Address, by ais.NodeID, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.seen == nil {
		r.seen = map[Address]replacement{}
	}
	maps.DeleteFunc(r.seen, func(_ Address, x replacement) bool { return now.Sub(x.at) >= replacedFor })
	r.seen[to] = replacement{by, now}
}

// by returns the node that has recently answered in place of the one that is meant.
func (r *replaced) by(to Address, now time.Time) (ais.NodeID, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	x, ok := r.seen[to]
	return x.by, ok && now.Sub(x.at) < replacedFor
}
