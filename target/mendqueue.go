package target

import (
	"sync"

	"github.com/ais/ais"
)

// mendAtOnce is how many slots are mended side by side.
const mendAtOnce = 16

// mendQueue mends the slots whose replicas differ while others are examined, and first those that requests wait for.
type mendQueue struct {
	awaited func() ais.SlotSet
	mend    func(*candidate)
	running sync.WaitGroup

	mu      sync.Mutex
	waiting map[ais.Slot]*candidate
	queued  ais.SlotSet // the keys of waiting
	workers int
}

func (q *mendQueue) add(c *candidate) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting == nil {
		q.waiting = map[ais.Slot]*candidate{}
	}
	q.waiting[c.s.ID()] = c
	q.queued.Add(c.s.ID())
	if q.workers < mendAtOnce {
		q.workers++
		q.running.Go(q.work)
	}
}

// wait returns when every mend has ended.
func (q *mendQueue) wait() { q.running.Wait() }

func (q *mendQueue) work() {
	for c := q.next(); c != nil; c = q.next() {
		q.mend(c)
	}
}

// next returns nil if none is left, and the worker then ends.
func (q *mendQueue) next() *candidate {
	urgent := q.awaited()
	q.mu.Lock()
	defer q.mu.Unlock()
	for i := range urgent {
		urgent[i] &= q.queued[i]
	}
	for _, set := range []*ais.SlotSet{&urgent, &q.queued} {
		for slot := range set.All() {
			c := q.waiting[slot]
			delete(q.waiting, slot)
			q.queued.Remove(slot)
			return c
		}
	}
	q.workers--
	return nil
}
