package restorecheck

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

const (
	tickEvery   = 2 * time.Second
	tickWaitMax = time.Second // for a disk that hangs
)

// ticker raises the ticks of a target's disks, and has them remembered. No write of a client waits for it.
type ticker struct {
	node    *Config
	disks   *Disks
	book    *tickBook
	backlog *backlog

	told map[ais.NodeID][]tick

	mu     sync.Mutex                     // held for tickWaitMax at most
	count  uint64                         // invariant: no tick of this target in the book has a higher one
	writes map[ais.MountpathID]*tickWrite // the last on each disk
}

func newTicker(node *Config, d *Disks, book *tickBook, unchecked *backlog) *ticker {
	t := &ticker{
		node:    node,
		disks:   d,
		book:    book,
		backlog: unchecked,
		writes:  map[ais.MountpathID]*tickWrite{},
		told:    map[ais.NodeID][]tick{},
	}
	for _, remembered := range book.own() { // restored disks may repeat an incarnation
		t.count = max(t.count, remembered.Count)
	}
	return t
}

// run ticks until ctx ends, and then for the last time.
func (t *ticker) run(ctx context.Context, file *stateFile) {
	for running := true; running; {
		running = flow.Poll(ctx, tickEvery)
		t.tick()
		t.tell(context.WithoutCancel(ctx))
		if content := t.book.changes(t.disks.Map(), file.failing); content != nil {
			file.save(content)
		}
	}
}

// tick writes a new tick to each mountpath that has changed.
func (t *ticker) tick() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.count++
	var begun []*tickWrite
	serving := t.disks.Mountpaths()
	t.forgetOthers(serving)
	for _, p := range serving {
		stats := p.Store.Stats()
		appended := stats.Live + stats.Dead + stats.Reclaimed
		ends := p.Store.Ends()
		if last := t.writes[p.ID]; last != nil && last.covers(appended, ends) {
			continue
		}
		w := &tickWrite{store: p.Store, appended: appended, ends: ends, done: make(chan struct{})}
		t.writes[p.ID] = w
		begun = append(begun, w)
		go t.write(w, p, tick{Mountpath: p.ID, Epoch: t.disks.Epoch(), Count: t.count})
	}
	late := time.After(tickWaitMax)
	for _, w := range begun {
		select {
		case <-w.done:
		case <-late:
			return
		}
	}
}

// forgetOthers lets go of the stores that have been closed. A mountpath that returns has another, and may have any tick.
func (t *ticker) forgetOthers(serving []Mountpath) {
	maps.DeleteFunc(t.writes, func(_ ais.MountpathID, w *tickWrite) bool {
		return w.ended() && !slices.ContainsFunc(serving, func(p Mountpath) bool { return p.Store == w.store })
	})
}

func (t *ticker) write(w *tickWrite, p Mountpath, next tick) {
	defer close(w.done)
	w.durable = p.writeTick(next, t.book.own(), w.ends) == nil
	if w.durable { // or a crash would look like a restore
		t.book.note(t.disks.Self, next)
	}
}

// tell sends the ticks to the next targets in the map. A peer that is unchecked must keep the older ones as evidence.
func (t *ticker) tell(ctx context.Context) {
	ticks := t.book.own()
	var due []ais.NodeID
	for _, id := range successors(t.disks.Map(), t.disks.Self) {
		_, unchecked := t.backlog.startFor(id)
		if !unchecked && !slices.Equal(t.told[id], ticks) {
			due = append(due, id)
		}
	}
	errs := flow.Map(len(due), flow.Unlimited, func(i int) error { return t.node.peer(due[i]).remember(ctx, ticks) })
	for i, id := range due {
		if errs[i] == nil {
			t.told[id] = ticks
		}
	}
}

// tickWrite is the write of one tick.
type tickWrite struct {
	store    Store
	appended int64 // bytes that the store had appended before
	ends     volume.Ends
	done     chan struct{}
	durable  bool // valid once done is closed
}

// covers reports whether a mountpath needs no further write now. One that hangs gets no second one.
func (w *tickWrite) covers(appended int64, ends volume.Ends) bool {
	return !w.ended() || w.durable && w.appended == appended && maps.Equal(w.ends.Unsealed, ends.Unsealed)
}

func (w *tickWrite) ended() bool {
	select {
	case <-w.done:
		return true
	default:
		return false
	}
}
