package target

import (
	"sync"
	"time"

	"github.com/ais/ais"
)

// answers is when each node has last answered a write, of whichever slot. One that answers some is busy, and not dead: to
// report it would take all of its slots from all clients for as long as a lease lasts.
type answers struct {
	mu sync.Mutex
	at map[ais.NodeID]time.Time // as many as there have been nodes beside this one
}

func (a *answers) note(id ais.NodeID, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.at == nil {
		a.at = map[ais.NodeID]time.Time{}
	}
	a.at[id] = now
}

// silentFor is how long ago the last answer was.
func (a *answers) silentFor(id ais.NodeID, now time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return now.Sub(a.at[id])
}
