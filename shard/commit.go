package shard

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/program/flow"
)

// Where a sync is expensive, a small group waits a little for shards that are still arriving, and is written in order.
const (
	expensiveSync = 10 * time.Millisecond
	groupWanted   = 8
	lingerMax     = 250 * time.Millisecond
)

// committer makes complete shards durable in groups. Those that arrive during one commit form the next.
type committer struct {
	turn     chan struct{}    // holds a token during a commit
	syncs    [2]time.Duration // how long the last ones took; guarded by turn
	arriving atomic.Int32     // writers that have some of their body, and do not wait here yet
	arrived  chan struct{}    // holds a token when one of them has come or given up

	mu      sync.Mutex
	waiting []*commit
}

// newCommitter takes syncs for expensive until it has seen one.
func newCommitter() *committer {
	return &committer{turn: make(chan struct{}, 1), arrived: make(chan struct{}, 1), syncs: [2]time.Duration{expensiveSync, expensiveSync}}
}

// expect announces a shard. The result ends that, and may be called more than once.
func (c *committer) expect() func() {
	c.arriving.Add(1)
	return sync.OnceFunc(func() {
		c.arriving.Add(-1)
		flow.Wake(c.arrived)
	})
}

// commit is a shard in a group.
type commit struct {
	*Writer
	ctx  context.Context
	err  error
	done chan struct{} // closed when err is final
}

// submit returns when the shard is durable under its temporary name, and verified.
func (c *committer) submit(ctx context.Context, w *Writer) error {
	own := &commit{Writer: w, ctx: ctx, done: make(chan struct{})}
	if !w.unread && w.header.Size > backgroundRun { // a group would wait long for it to be read back
		w.arrive()
		commitGroup([]*commit{own}, 1)
		return own.err
	}
	c.mu.Lock()
	c.waiting = append(c.waiting, own)
	c.mu.Unlock()
	w.arrive()
	select {
	case <-own.done:
	case c.turn <- struct{}{}:
		c.lead(own)
		<-c.turn
	}
	return own.err
}

// lead commits all that wait, unless the previous group has included own.
func (c *committer) lead(own *commit) {
	select {
	case <-own.done:
		return
	default:
	}
	writesAtOnce := flow.Unlimited
	if cost := slices.Min(c.syncs[:]); cost >= expensiveSync {
		c.linger(own.ctx, cost)
		writesAtOnce = 1
	}
	c.mu.Lock()
	group := c.waiting
	c.waiting = nil
	c.mu.Unlock()
	copy(c.syncs[1:], c.syncs[:])
	c.syncs[0] = commitGroup(group, writesAtOnce)
}

// linger waits for further shards, for each as long as three syncs take: it would share this one, and those of its
// locations and its record.
func (c *committer) linger(ctx context.Context, cost time.Duration) {
	end := time.Now().Add(lingerMax)
	for c.arriving.Load() > 0 && c.size() < groupWanted {
		select {
		case <-c.arrived:
		case <-time.After(min(3*cost, time.Until(end))):
			return
		case <-ctx.Done():
			return
		}
	}
}

func (c *committer) size() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting)
}

// commitGroup takes shards of one folder through each step together. They become neighbours on the disk, which writes
// them in one pass, commits its journal once, and reads them back in one pass. It returns how long the sync took.
func commitGroup(group []*commit, writesAtOnce int) (synced time.Duration) {
	step := func(atOnce int, do func(*commit) error) {
		flow.All(atOnce, group, func(_ int, c *commit) {
			if c.err == nil {
				c.err = do(c)
			}
		})
	}
	step(1, (*commit).allocate)
	step(writesAtOnce, (*commit).writeRest)
	f := group[0].folder
	began := time.Now()
	var naming sync.WaitGroup
	var unnamed error
	naming.Go(func() { unnamed = diskError(f.dir, f.opt.FS.SyncDir(f.dir)) })
	step(flow.Unlimited, func(c *commit) error { return diskError(c.name, c.handle.Sync()) })
	naming.Wait()
	synced = time.Since(began)
	for _, c := range group {
		c.err = cmp.Or(c.err, unnamed)
		if c.err == nil && !c.unread {
			c.err = c.readBack(c.ctx)
		}
		close(c.done)
	}
	return synced
}
