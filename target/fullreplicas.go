package target

import (
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
)

// fullFor is how long a replica counts as full after it has refused a write for lack of space. That write is repeated
// more often than this, until there is space.
const fullFor = 2 * resendLongest

// fullReplicas is when each node last refused a write for lack of space. Node 0 stands for the further local copies.
type fullReplicas struct {
	mu sync.Mutex
	at map[ais.NodeID]time.Time
}

func (f *fullReplicas) note(id ais.NodeID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.at == nil {
		f.at = map[ais.NodeID]time.Time{}
	}
	f.at[id] = time.Now()
}

// among reports whether a member of a replica set is full.
func (f *fullReplicas) among(group []ais.NodeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for id, at := range f.at {
		if time.Since(at) > fullFor {
			delete(f.at, id)
		} else if id == 0 || slices.Contains(group, id) {
			return true
		}
	}
	return false
}
