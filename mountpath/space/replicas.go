package space

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

const (
	// grantsToTrust is how many questions in a row a node must answer with room before it is not asked any more.
	grantsToTrust = 1000
	// stuckFor is how long a node counts as having no room at all. The refused write is repeated more often than this.
	stuckFor = time.Second
)

// Replicas is what the home of a write knows of the space on other nodes. A write cannot be taken back once it is
// sent, so a node that has refused one is asked before each of the next. The zero value is ready, and safe for
// concurrent use.
type Replicas struct {
	doubted atomic.Int32 // len(nodes)
	mu      sync.Mutex
	nodes   map[ais.NodeID]doubt
}

type doubt struct {
	grants    int
	stuckAt   time.Time
	blockedAt time.Time // like stuckAt, for a write of the priority System
}

// Refused notes that a node had no room for a write. stuck says that the write still waits for it.
func (r *Replicas) Refused(id ais.NodeID, p Priority, stuck bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	d := r.nodes[id]
	if d.grants = 0; stuck {
		d.stuckAt = time.Now()
	}
	if stuck && p == System {
		d.blockedAt = d.stuckAt
	}
	if r.nodes == nil {
		r.nodes = map[ais.NodeID]doubt{}
	}
	r.nodes[id] = d
	r.doubted.Store(int32(len(r.nodes)))
}

// Trusted reports, without a lock, that Check has no node to ask.
func (r *Replicas) Trusted() bool { return r.doubted.Load() == 0 }

// Check returns an error of kind Exhausted if a node has no room for a new write. It calls ask if the node has refused
// one lately. Other errors of ask are ignored, because the write will meet them too.
//
// Deletes make room, so the priority System is refused only while another such write is waiting for the node.
func (r *Replicas) Check(id ais.NodeID, p Priority, ask func() error) error {
	r.mu.Lock()
	d, doubted := r.nodes[id]
	r.mu.Unlock()
	if !doubted || p == System && time.Since(d.blockedAt) > stuckFor {
		return nil
	}
	if p != System && time.Since(d.stuckAt) <= stuckFor {
		return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "a replica is full, and an earlier write is waiting for it")
	}
	err := ask()
	if ais.IsKind(err, ais.Exhausted) {
		r.Refused(id, p, false)
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if d, doubted = r.nodes[id]; doubted {
		d.grants++
		if r.nodes[id] = d; d.grants >= grantsToTrust {
			delete(r.nodes, id)
		}
	}
	r.doubted.Store(int32(len(r.nodes)))
	return nil
}
