package restore

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/program/flow"
)

const (
	tickBase  = "tick"  // on each mountpath
	ticksBase = "ticks" // in the node's directory

	tickEvery = 2 * time.Second
	tickPeers = 4 // targets that remember the ticks of another
)

var ticksCall = rpc.Method[tickList, rpc.None]{Path: "/restore/ticks"}

func (t tick) before(u tick) bool {
	return t.Epoch < u.Epoch || t.Epoch == u.Epoch && t.Count < u.Count
}

// rewound returns the mountpaths that had an older tick at a start than they had made durable before it.
func rewound(atStart, remembered []tick) (ids []ais.MountpathID) {
	for _, t := range atStart {
		if slices.ContainsFunc(remembered, func(u tick) bool { return u.Mountpath == t.Mountpath && t.before(u) }) {
			ids = append(ids, t.Mountpath)
		}
	}
	return ids
}

// WentBack reports whether a mountpath that returns to the running target has an older tick than when it left.
func (c *Checker) WentBack(p Mountpath) bool {
	own, _ := readTicks([]Mountpath{p})
	back := len(rewound(own, c.ticks.of(c.disks.Self))) > 0
	if back {
		c.Log.Warn("the disks may lack acknowledged writes: a mountpath has returned in an earlier state", "mountpath", p.Dir)
	}
	return back
}

// readTicks returns the tick of each mountpath, and those that they remember of each other. It omits a mountpath whose
// file is unreadable. One that has none counts as older than any.
func readTicks(paths []Mountpath) (own, remembered []tick) {
	for _, p := range paths {
		f := tickList{[]tick{{Mountpath: p.ID}}}
		err := readFile(p.FS, filepath.Join(p.Dir, tickBase), &f)
		if (err == nil || errors.Is(err, fs.ErrNotExist)) && len(f.Ticks) > 0 && f.Ticks[0].Mountpath == p.ID {
			own, remembered = append(own, f.Ticks[0]), append(remembered, f.Ticks[1:]...)
		}
	}
	return own, remembered
}

// tickBook remembers the newest ticks of this target and of some peers.
type tickBook struct {
	mu      sync.Mutex
	nodes   map[ais.NodeID][]tick // the slices are never changed
	unsaved bool
}

func (b *tickBook) of(id ais.NodeID) []tick {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.nodes[id]
}

func (b *tickBook) note(id ais.NodeID, ticks ...tick) {
	b.mu.Lock()
	defer b.mu.Unlock()
	known := slices.Clone(b.nodes[id])
	for _, t := range ticks {
		if i := slices.IndexFunc(known, func(u tick) bool { return u.Mountpath == t.Mountpath }); i < 0 {
			known = append(known, t)
		} else if known[i].before(t) {
			known[i] = t
		}
	}
	if b.nodes == nil {
		b.nodes = map[ais.NodeID][]tick{}
	}
	b.unsaved = b.unsaved || !slices.Equal(known, b.nodes[id])
	b.nodes[id] = known
}

// changes returns the book's file without the nodes that have left a map, or nil if nothing was noted since the last call.
func (b *tickBook) changes(m *cmap.Map, again bool) *ticksFile {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.unsaved && !again {
		return nil
	}
	b.unsaved = false
	f := &ticksFile{}
	for _, id := range slices.Sorted(maps.Keys(b.nodes)) {
		if _, ok := m.Node(id); ok {
			f.Nodes = append(f.Nodes, nodeTicks{id, b.nodes[id]})
		}
	}
	return f
}

// ticker raises the ticks of a running target, and has them remembered.
type ticker struct {
	*Checker
	count   uint64
	last    map[ais.MountpathID]*tickWrite
	told    map[ais.NodeID][]tick
	failing bool
}

// tickWrite is the write of one tick.
type tickWrite struct {
	written int64 // bytes that the store had appended before
	done    chan struct{}
	err     error // valid once done is closed
}

// covers reports whether a mountpath needs no further write now. One that hangs gets no second one.
func (w *tickWrite) covers(written int64) bool {
	select {
	case <-w.done:
		return w.err == nil && w.written == written
	default:
		return true
	}
}

func newTicker(c *Checker) *ticker {
	return &ticker{Checker: c, last: map[ais.MountpathID]*tickWrite{}, told: map[ais.NodeID][]tick{}}
}

// run ticks until ctx ends, and then for the last time.
func (t *ticker) run(ctx context.Context) {
	c := t.Checker
	for running := true; running; {
		running = flow.Pause(ctx, tickEvery, nil)
		t.tick()
		t.tell(context.WithoutCancel(ctx))
		if f := c.ticks.changes(c.disks.Map(), t.failing); f != nil {
			err := writeFile(c.FS, c.path(ticksBase), f)
			if err != nil && !t.failing {
				c.Log.Warn("cannot save how far the disks have been written", "err", err)
			}
			t.failing = err != nil
		}
	}
}

// tick writes a new tick to each mountpath that has changed. A tick is noted only once it is durable.
func (t *ticker) tick() {
	t.count++
	var begun []*tickWrite
	for _, p := range t.disks.Mountpaths() {
		stats := p.Store.Stats()
		written := stats.Live + stats.Dead + stats.Reclaimed
		if w := t.last[p.ID]; w != nil && w.covers(written) {
			continue
		}
		next, w := tick{p.ID, t.disks.Epoch(), t.count}, &tickWrite{written: written, done: make(chan struct{})}
		t.last[p.ID], begun = w, append(begun, w)
		go func() {
			defer close(w.done)
			file := tickList{append([]tick{next}, t.ticks.of(t.disks.Self)...)}
			if w.err = writeFile(p.FS, filepath.Join(p.Dir, tickBase), &file); w.err == nil {
				t.ticks.note(t.disks.Self, next)
			}
		}()
	}
	late := time.After(statusTimeout)
	for _, w := range begun {
		select {
		case <-w.done:
		case <-late:
			return
		}
	}
}

// tell sends the ticks to the next targets in the map. A peer that is unchecked must keep the older ones as evidence.
func (t *ticker) tell(ctx context.Context) {
	ticks, unchecked := t.ticks.of(t.disks.Self), t.uncheckedPeers()
	peers := slices.DeleteFunc(successors(t.disks.Map(), t.disks.Self), func(id ais.NodeID) bool {
		return slices.Contains(unchecked, id) || slices.Equal(t.told[id], ticks)
	})
	errs := make([]error, len(peers))
	flow.All(flow.Unlimited, peers, func(i int, id ais.NodeID) {
		_, errs[i] = call(ctx, ticksCall, t.Network, id, tickList{ticks}, statusTimeout)
	})
	for i, id := range peers {
		if errs[i] == nil {
			t.told[id] = ticks
		}
	}
}

// successors returns the first tickPeers live targets that follow one in the map.
func successors(m *cmap.Map, self ais.NodeID) (ids []ais.NodeID) {
	all := m.Targets()
	at := slices.IndexFunc(all, func(n *cmap.Node) bool { return n.ID == self })
	for _, n := range slices.Concat(all[at+1:], all[:max(at, 0)]) {
		if n.State == cmap.Alive && len(ids) < tickPeers {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func (c *Checker) serveTicks(_ context.Context, from ais.NodeID, q tickList) (rpc.None, error) {
	c.ticks.note(from, q.Ticks...)
	return rpc.None{}, nil
}
