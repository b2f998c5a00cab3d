package clusterstatus

import (
	"maps"
	"sync"
	"time"
)

const (
	stallAfter  = 30 * time.Second // without a further byte, a job has no estimate
	totalsStale = time.Hour        // after which a job that nobody asks about is forgotten
)

// totals keeps the totals of running fleet jobs steady. The zero value is ready for concurrent use.
//
// A total is the bytes that are done plus those that are left. The first figure is current. The second is some seconds
// old, and may count a slot that is half copied in full. So each sum errs upwards, and the least one is the best: of
// 331, 427 and 497 MiB, the job shows 331 throughout. Only if more than that gets done has the work grown.
type totals struct {
	mu   sync.Mutex
	jobs map[string]jobTotal
}

type jobTotal struct {
	total, done  int64
	moved, asked time.Time // when done was last seen to change, and when it was last seen
}

// of returns the total of a job, which is at least done, or 0 if there is none. Without a measurement, left is 0, and
// the job keeps the total that it had.
func (t *totals) of(job string, done, left int64, now time.Time) (total int64, stalled bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.jobs, func(_ string, old jobTotal) bool { return now.Sub(old.asked) > totalsStale })
	old, known := t.jobs[job]
	next := jobTotal{total: done + left, done: done, moved: now, asked: now}
	switch {
	case left <= 0 && !known:
		return 0, false
	case left <= 0:
		next.total = max(done, old.total)
	case known && old.total >= done:
		next.total = min(next.total, old.total)
	}
	if known && old.done == done {
		next.moved = old.moved
	}
	if t.jobs == nil {
		t.jobs = map[string]jobTotal{}
	}
	t.jobs[job] = next
	return next.total, now.Sub(next.moved) >= stallAfter
}
