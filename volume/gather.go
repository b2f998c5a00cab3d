package volume

import (
	"runtime"
	"time"
)

const (
	// yieldMax is how long a lane may yield; after a longer time it does not for yieldPause groups.
	yieldMax   = 5 * time.Millisecond
	yieldPause = 100

	// A lane waits up to lingerMax for further writers, if a sync takes at least lingerFrom. Timers are no finer.
	lingerMax  = time.Millisecond
	lingerFrom = lingerMax / 2
)

// gatherer forms the groups of one lane, so that concurrent writers share a sync. A sole writer never waits.
type gatherer struct {
	group   []*op
	bytes   int64
	hurried int           // groups for which it does not yield
	writers float64       // the most that were recently at the lane at once
	syncing time.Duration // moving average of the time to write a group
}

// gather returns a group that begins with first. It is valid until the next call. A group is urgent if clients wait for it.
func (g *gatherer) gather(first *op, queue <-chan *op, urgent bool) []*op {
	g.group, g.bytes = g.group[:0], 0
	g.add(first)
	if urgent && g.syncing >= lingerFrom {
		g.linger(queue)
	}
	g.yield(queue, urgent)
	for !g.full() {
		select {
		case o := <-queue:
			g.add(o)
		default:
			return g.group
		}
	}
	return g.group
}

func (g *gatherer) add(o *op) { g.group, g.bytes = append(g.group, o), g.bytes+o.chainSize() }

func (g *gatherer) full() bool { return len(g.group) >= groupOps || g.bytes >= groupBytes }

// written notes how long the group took, and how many ops arrived meanwhile.
func (g *gatherer) written(took time.Duration, queued int) {
	g.syncing += (took - g.syncing) / 8
	g.writers = max(float64(len(g.group)+queued), g.writers*7/8)
}

// linger waits for the writers that were here lately. Large records gain nothing from a shared sync.
func (g *gatherer) linger(queue <-chan *op) {
	var timeout <-chan time.Time
	for len(g.group) < min(int(g.writers), groupOps) && g.bytes < overlapBytes {
		if timeout == nil {
			timeout = time.After(lingerMax)
		}
		select {
		case o := <-queue:
			g.add(o)
		case <-timeout:
			return
		}
	}
}

// yield lets runnable requests go first, as long as they bring records. That takes no time on an idle machine, but up to
// 100 ms beside goroutines that only compute, such as a compaction.
func (g *gatherer) yield(queue <-chan *op, urgent bool) {
	if g.hurried > 0 {
		g.hurried--
		return
	}
	began := time.Now()
	for range 4 {
		n := len(queue)
		runtime.Gosched()
		if urgent && time.Since(began) > yieldMax {
			g.hurried = yieldPause
			return
		}
		if len(queue) == n {
			return
		}
	}
}
