package replicate

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
)

const (
	backlogMax       = 20_000 // keys; beyond that the feed waits
	transfersPerNode = 4
)

// backlog sends large objects beside the feed. Further changes of such a key wait behind it, so that no two orders
// work on one key. Only the goroutine of the run calls the methods.
type backlog struct {
	keys    map[string]*transfer
	added   int // numbers the transfers
	queue   chan *transfer
	ended   chan *transfer
	sending atomic.Int64 // transfers that have begun and are not yet recorded
	paused  atomic.Bool  // no further transfer begins
}

// transfer is the order for one key of the backlog.
type transfer struct {
	order  order
	from   rewind
	at     feed.Position // of from
	number int
	report report
	next   *transfer // the changes since it was queued
}

// start runs the workers until stop is called.
func (b *backlog) start(ctx context.Context, nodes int, send func(context.Context, order) report) (stop func()) {
	const room = backlogMax + 3*ais.ChangesMax // a step adds two pages and the listed keys, so no send blocks
	b.keys, b.queue, b.ended = map[string]*transfer{}, make(chan *transfer, room), make(chan *transfer, room)
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	for range max(workers, transfersPerNode*nodes) {
		all.Go(func() {
			for t := range b.queue {
				if b.paused.Load() {
					return
				}
				b.sending.Add(1)
				t.report = send(ctx, t.order)
				b.ended <- t
			}
		})
	}
	return func() {
		b.paused.Store(true)
		cancel()
		close(b.queue)
		all.Wait()
	}
}

func (b *backlog) has(name string) bool { return b.keys[name] != nil }

// holdsUpTo reports whether a transfer with a number up to n is unfinished.
func (b *backlog) holdsUpTo(n int) bool {
	for _, t := range b.keys {
		if t.number <= n {
			return true
		}
	}
	return false
}

// rewind returns the place from which another run finds all unfinished transfers again, or nil.
func (b *backlog) rewind() *rewind {
	var all *transfer
	for _, t := range b.keys {
		for ; t != nil; t = t.next {
			if all == nil {
				all = &transfer{from: t.from, at: t.at}
			}
			all.cover(t)
		}
	}
	if all == nil {
		return nil
	}
	return &rewind{Cursor: all.from.Cursor, Behind: all.from.Behind, Overwrite: all.from.Overwrite}
}

// cover widens t.from so that it covers the change of another transfer.
func (t *transfer) cover(other *transfer) {
	if other.at.Less(t.at) {
		t.at, t.from.Cursor = other.at, other.from.Cursor
	}
	t.from.Behind, t.from.Overwrite = min(t.from.Behind, other.from.Behind), t.from.Overwrite || other.from.Overwrite
}

// postpone adds one item of an order to the backlog.
func (r *run) postpone(o order, it item, from rewind) {
	b := &r.backlog
	b.added++
	from.Behind = cmp.Or(from.Behind, r.Behind, now())
	t := &transfer{from: from, number: b.added}
	t.at, _, _ = feed.Span(from.Cursor, r.bucket) // the empty cursor is at zero
	first := b.keys[it.Name]
	if first != nil && first.next != nil {
		waits := first.next
		t.cover(waits)
		t.number, o.Overwrite = waits.number, t.from.Overwrite
		if feed.Position(o.ReturnUpTo).Less(waits.order.ReturnUpTo) {
			o.ReturnUpTo = waits.order.ReturnUpTo
		}
		it.add(waits.order.Items[0].Deleted, waits.order.Items[0].Versions...)
	}
	o.Items, o.Defer = []item{it}, false
	if t.order = o; first != nil {
		first.next = t
		return
	}
	b.keys[it.Name] = t
	b.queue <- t
}

// add notes further changes of the key.
func (it *item) add(deleted ais.Stamp, versions ...[16]byte) {
	if ais.Stamp(it.Deleted).Less(deleted) {
		it.Deleted = deleted
	}
	for _, v := range versions {
		if !slices.Contains(it.Versions, v) {
			it.Versions = append(it.Versions, v)
		}
	}
}

// collect records the transfers that have ended. One that the destination or the end of the run has failed stays.
func (r *run) collect() (busy bool, failure error) {
	b := &r.backlog
	for range len(b.ended) {
		t := <-b.ended
		b.sending.Add(-1)
		if err := r.record(t.order, t.report, t.from); err != nil {
			failure = err
			continue
		}
		name := t.order.Items[0].Name
		if delete(b.keys, name); t.next != nil {
			it := &t.next.order.Items[0]
			it.Listed = r.lists(name)
			it.add(r.deletion(name))
			if b.keys[name] = t.next; !b.paused.Load() {
				b.queue <- t.next
			}
		}
		busy = true
	}
	return busy, failure
}
