package precopy

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
)

const (
	// stepBytes is about how much a sink stores between two rests.
	stepBytes = 512 << 10
	// commitAfter bounds how long the records of a slow copy stay unsynced.
	commitAfter = 2 * time.Second
	// saveEvery bounds what is read again after a crash.
	saveEvery = 10 * time.Second
)

// sink writes to one receiving disk.
type sink struct {
	Destination
	opt    *Options
	filler *volume.Filler
	inbox  chan *delivery // streams wait while it is full
	failed atomic.Bool    // it discards what it gets, and its cursors stay

	reached       map[*cursor]volume.Position // since the last commit
	unsyncedBytes int64                       // likewise
	saved         time.Time
}

func newSink(opt *Options, to Destination) *sink {
	return &sink{Destination: to, opt: opt, filler: volume.NewFiller(to.Store), inbox: make(chan *delivery, 4*opt.Pages),
		reached: map[*cursor]volume.Position{}, saved: time.Now()}
}

// run ends when the inbox is closed.
func (s *sink) run(ctx context.Context) {
	timer := time.NewTimer(commitAfter)
	defer timer.Stop()
	for {
		select {
		case d, open := <-s.inbox:
			if !open {
				s.commit(ctx)
				s.Progress.Save(s.Store)
				return
			}
			if committed := s.take(ctx, d); !committed {
				continue
			}
		case <-timer.C:
			s.commit(ctx)
		}
		if time.Since(s.saved) >= saveEvery {
			s.Progress.Save(s.Store)
			s.saved = time.Now()
		}
		timer.Reset(commitAfter)
	}
}

// take stores a delivery, and reports whether it has committed.
func (s *sink) take(ctx context.Context, d *delivery) (committed bool) {
	if d.page != nil {
		defer func() { d.page.release(s.failed.Load()) }()
	}
	if !s.goesOn(ctx) {
		return false
	}
	if d.cursor != nil {
		s.reached[d.cursor] = d.reached
		return false
	}
	for len(d.extents)+len(d.items) > 0 && s.goesOn(ctx) {
		committed = s.step(ctx, d) || committed
	}
	return committed
}

// goesOn reports whether the sink may store more. After the end of ctx the slots may belong elsewhere, so it fails.
func (s *sink) goesOn(ctx context.Context) bool {
	if ctx.Err() != nil {
		s.failed.Store(true)
	}
	return !s.failed.Load()
}

// step stores the next records of a delivery, and reports whether it has committed.
func (s *sink) step(ctx context.Context, d *delivery) bool {
	began := time.Now()
	extents, items, sizeBytes := d.next()
	full, err := s.filler.Add(ctx, extents, items)
	s.failed.Store(err != nil)
	s.unsyncedBytes += sizeBytes
	due := full || s.opt.Budget.SyncDue(s.unsyncedBytes)
	if due {
		s.commit(ctx)
	}
	s.opt.Budget.Rest(ctx, pacing.Step{Began: began, Bytes: sizeBytes, Items: len(extents) + len(items)})
	return due
}

func (s *sink) commit(ctx context.Context) {
	defer clear(s.reached)
	s.unsyncedBytes = 0
	gained, err := s.filler.Commit(ctx)
	s.opt.Stored(gained)
	if err != nil {
		s.failed.Store(true)
		return
	}
	for c, at := range s.reached {
		s.Progress.advance(c, at)
	}
}

// delivery is either records, or the position that a cursor has reached with the earlier deliveries.
type delivery struct {
	extents [][]byte
	items   []volume.WalkedItem
	page    *sharedPage // which the records alias, or nil

	cursor  *cursor
	reached volume.Position
}

// next takes the records of one step off a delivery. Items follow all extents.
func (d *delivery) next() (extents [][]byte, items []volume.WalkedItem, sizeBytes int64) {
	for len(d.extents) > 0 && sizeBytes < stepBytes {
		sizeBytes += int64(len(d.extents[0]))
		extents = append(extents, d.extents[0])
		d.extents = d.extents[1:]
	}
	for len(d.items) > 0 && sizeBytes < stepBytes {
		sizeBytes += int64(len(d.items[0].Records[0]))
		items = append(items, d.items[0])
		d.items = d.items[1:]
	}
	return extents, items, sizeBytes
}

type deliveries map[*sink]*delivery

func (all deliveries) of(to *sink) *delivery {
	if all[to] == nil {
		all[to] = &delivery{}
	}
	return all[to]
}

func (all deliveries) addItem(sinks []*sink, it volume.WalkedItem) {
	for _, to := range sinks {
		d := all.of(to)
		d.items = append(d.items, it)
		it.Object = false // it counts once
	}
}

func (all deliveries) addExtent(sinks []*sink, extent []byte) {
	if len(extent) == 0 {
		return
	}
	for _, to := range sinks {
		d := all.of(to)
		d.extents = append(d.extents, extent)
	}
}

func (all deliveries) send() {
	for to, d := range all {
		to.inbox <- d
	}
}

// sharedPage is a page that counts against Options.Pages until all sinks have written their records.
type sharedPage struct {
	Page
	pages  <-chan struct{}
	users  atomic.Int32
	unsafe atomic.Bool // a disk that hangs may still write from its buffer
}

// send hands out the records of the page. The caller must not read their bytes afterwards.
func (p *sharedPage) send(all deliveries) {
	p.users.Store(int32(len(all)) + 1)
	for _, d := range all {
		d.page = p
	}
	all.send()
	p.release(false)
}

func (p *sharedPage) release(failed bool) {
	if failed {
		p.unsafe.Store(true)
	}
	if p.users.Add(-1) > 0 {
		return
	}
	if !p.unsafe.Load() {
		bufpool.Put(p.buffer)
	}
	<-p.pages
}
