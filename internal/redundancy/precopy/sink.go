package precopy

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/volume"
)

const (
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

	reached map[*cursor]volume.Position // since the last commit
	saved   time.Time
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
			if committed := s.step(ctx, d); !committed {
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

// step stores a delivery, and reports whether it has committed.
func (s *sink) step(ctx context.Context, d *delivery) bool {
	paced := d.cursor == nil && s.opt.Pace.applies(s.Store)
	if paced {
		defer s.opt.Pace.rest(ctx, time.Now())
	}
	due := s.take(ctx, d) || paced
	if due {
		s.commit(ctx)
	}
	return due
}

// take reports whether a commit is due.
func (s *sink) take(ctx context.Context, d *delivery) bool {
	if d.page != nil {
		defer func() { d.page.release(s.failed.Load()) }()
	}
	// After the end of ctx the slots may belong elsewhere.
	if ctx.Err() != nil || s.failed.Load() {
		s.failed.Store(true)
		return false
	}
	if d.cursor != nil {
		s.reached[d.cursor] = d.reached
		return false
	}
	due, err := s.filler.Add(ctx, d.extents, d.items)
	s.failed.Store(err != nil)
	return due
}

func (s *sink) commit(ctx context.Context) {
	defer clear(s.reached)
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
