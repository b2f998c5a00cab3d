package archive

import (
	"sync"

	"github.com/ais/ais"
)

// idleAtOnce is how many buckets without a known queue are looked up at a time. Each costs a seek on every disk.
const idleAtOnce = 128

// rota says in which buckets to look for a queue: in those that had one, and in the others in turn.
type rota struct {
	mu     sync.Mutex
	queued map[ais.BucketID]bool // at the last look
	next   int                   // the position at which the next turn begins
}

// due takes a turn. The result is in the order of all.
func (r *rota) due(all []*ais.Bucket) (due []*ais.Bucket) {
	r.mu.Lock()
	defer r.mu.Unlock()
	queued := map[ais.BucketID]bool{} // without the buckets that are gone
	if r.next >= len(all) {
		r.next = 0
	}
	for i, b := range all {
		if r.queued[b.ID] {
			queued[b.ID] = true
		}
		if queued[b.ID] || r.next <= i && i < r.next+idleAtOnce {
			due = append(due, b)
		}
	}
	r.queued = queued
	r.next += idleAtOnce
	return due
}

// note records the result of a look.
func (r *rota) note(id ais.BucketID, queued bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if queued {
		r.queued[id] = true
	} else {
		delete(r.queued, id)
	}
}

func newRota() *rota { return &rota{queued: map[ais.BucketID]bool{}} }
