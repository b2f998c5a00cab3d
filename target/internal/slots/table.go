package slots

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// Options makes a Table. All fields are required.
type Options struct {
	Self    ais.NodeID
	Scope   []ais.Slot // all slots; fewer in tests
	Maps    *Maps
	Seal    *Seal
	Clock   *volume.Clock
	Disks   *diskset.Set
	Buckets Buckets
	Logger  *slog.Logger
}

// Buckets tells which copy counts the buckets have. Its answers must be at least as new as the newest map.
type Buckets interface {
	// Copies returns how many replicas hold every record of a bucket.
	Copies(ais.BucketID) int
	// CopiesAt returns the copy count of the records that are stamped under a map version.
	CopiesAt(ais.BucketID, ais.MapVersion) int
	// Epoch returns the slot epoch with which a bucket's record is sent.
	Epoch(*replica.Standing, ais.BucketID) ais.MapVersion
	// Highest returns the highest copy count in use, and at least 1.
	Highest() int
}

// Table is all slots of a target. It is safe for concurrent use.
type Table struct {
	Flights    Flights
	Watermarks Watermarks

	opt       Options
	slots     [ais.Slots]atomic.Pointer[Slot] // each is made when it is first used
	untaken   untaken
	newcomers newcomers
}

// New returns a table in which no slot is ready.
func New(opt Options) *Table {
	t := &Table{opt: opt}
	t.untaken.refused = make(chan struct{}, 1)
	t.Watermarks.t = t
	t.Watermarks.due = map[slotCount]struct{}{}
	return t
}

// At returns a slot.
func (t *Table) At(slot ais.Slot) *Slot {
	if s := t.slots[slot].Load(); s != nil {
		return s
	}
	t.slots[slot].CompareAndSwap(nil, &Slot{t: t, id: slot})
	return t.slots[slot].Load()
}

// Apply makes a map the newest. No operation begins under an older one afterwards. Calls must not overlap.
func (t *Table) Apply(m *cmap.Map) {
	t.opt.Clock.SetMap(uint16(m.Generation()), uint64(m.Version()))
	t.opt.Seal.note(m)
	t.newcomers.note(m)
	t.opt.Maps.newest.Store(m)
}

// Quiesce waits until nothing is under way that began before an applied map, and then makes that map Seal.Done.
// It reports false if ctx ends first.
func (t *Table) Quiesce(ctx context.Context, m *cmap.Map) bool {
	for i := range t.slots {
		s := t.slots[i].Load()
		if s == nil {
			continue
		}
		for _, end := range s.retiredEnds() {
			if !flow.Wait(ctx, end) {
				return false
			}
		}
	}
	t.opt.Seal.quiesced(m.Version())
	return true
}

// retiredEnds returns a channel for each tenure that is over and still has operations.
func (s *Slot) retiredEnds() (ends []chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.busy() { // any other slot is refreshed before its next operation
		s.refresh()
	}
	for _, tn := range s.retired {
		ends = append(ends, tn.ended)
	}
	return ends
}

// ReleaseOldMap refreshes a slot if it was ever used, or it would keep an old map in memory.
func (t *Table) ReleaseOldMap(slot ais.Slot) {
	if s := t.slots[slot].Load(); s != nil {
		s.Map()
	}
}

// Writing reports whether a bucket has a write whose outcome is not decided. Every enlisted write is one.
func (t *Table) Writing(b ais.BucketID) bool { return t.Flights.AnyUpTo(b, t.Flights.Newest()) }
