package shard

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// A small group waits for shards that are still arriving, in proportion to the syncs that this saves.
const (
	groupWanted = 8
	lingerMax   = 250 * time.Millisecond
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

func newCommitter() *committer {
	return &committer{turn: make(chan struct{}, 1), arrived: make(chan struct{}, 1)}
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

// submit returns when the shard is durable under its final name.
func (c *committer) submit(ctx context.Context, w *Writer) error {
	own := &commit{Writer: w, ctx: ctx, done: make(chan struct{})}
	if !w.unread && w.header.Size > backgroundRun { // a group would wait long for it to be read back
		w.arrive()
		commitGroup(group{own})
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
	c.linger(own.ctx, slices.Min(c.syncs[:]))
	c.mu.Lock()
	members := c.waiting
	c.waiting = nil
	c.mu.Unlock()
	copy(c.syncs[1:], c.syncs[:])
	c.syncs[0] = commitGroup(members)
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
// them in one pass, and commits its journal for all at once. It returns how long the sync of their contents took.
func commitGroup(g group) (synced time.Duration) {
	g.step(1, (*commit).allocate)
	g.step(1, (*commit).writeRest)
	if slices.ContainsFunc(g, func(c *commit) bool { return !c.ofNewSet }) {
		synced = g.syncThenName()
	} else {
		synced = g.nameThenSync()
	}
	for _, c := range g {
		close(c.done)
	}
	return synced
}

// group is the shards of one commit.
type group []*commit

// syncThenName never leaves an incomplete file under the name of a shard.
func (g group) syncThenName() (synced time.Duration) {
	began := time.Now()
	g.step(flow.Unlimited, (*commit).sync)
	synced = time.Since(began)
	g.step(1, (*commit).readBack)
	g.step(1, (*commit).rename)
	g.fail(g[0].folder.syncNames())
	return synced
}

// nameThenSync saves a commit of the journal. A crash during it may leave a shard incomplete.
func (g group) nameThenSync() (synced time.Duration) {
	g.step(1, (*commit).rename)
	began := time.Now()
	unnamed := make(chan error, 1)
	go func() { unnamed <- g[0].folder.syncNames() }()
	g.step(flow.Unlimited, (*commit).sync)
	g.fail(<-unnamed)
	synced = time.Since(began)
	g.step(1, (*commit).readBack)
	return synced
}

// step does something with the shards that have not failed.
func (g group) step(atOnce int, do func(*commit) error) {
	flow.All(atOnce, g, func(_ int, c *commit) {
		if c.err == nil {
			c.err = do(c)
		}
	})
}

// fail fails all shards, unless err is nil.
func (g group) fail(err error) {
	for _, c := range g {
		c.err = cmp.Or(c.err, err)
	}
}

func (c *commit) sync() error { return diskError(c.name, c.handle.Sync()) }

func (c *commit) readBack() error {
	if c.unread {
		return nil
	}
	if err := verify(c.direct, &c.header, func(int64) error { return c.ctx.Err() }); err != nil {
		return ais.Errorf(ais.KindOf(err), "%s: read back: %w", c.name, err)
	}
	return nil
}

func (c *commit) rename() error {
	final := c.folder.name(c.header.Volume)
	c.folder.opt.Space.TakeBack(final)
	if err := c.folder.opt.FS.Rename(c.name, final); err != nil {
		return diskError(c.name, err)
	}
	c.name = final
	return nil
}

func (f *Folder) syncNames() error { return diskError(f.dir, f.opt.FS.SyncDir(f.dir)) }
