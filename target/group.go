package target

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/safety"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/liveness"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/volume"
)

// Patience of a write that is on its way to the group.
const (
	roomPatience  = time.Second             // for the answer whether a replica has room
	writePatience = 15 * time.Second        // then the client is told that the outcome is open
	resendFirst   = 20 * time.Millisecond   // a copy that could not be reached is tried again
	resendLongest = 500 * time.Millisecond  // and again, less and less often
	handOnMost    = 1500 * time.Millisecond // for writes whose slot has a new home
	stuckMax      = 256                     // writes that go on without their clients; one more refuses new ones
)

func (t *Target) spinUp() time.Duration {
	if t.opt.SpinUp == nil {
		return 0
	}
	return t.opt.SpinUp()
}

// write is a stamped entry on its way to the whole group. It is driven by one goroutine at a time.
type write struct {
	t       *Target
	s       *slotState
	tn      *tenure // in which it is counted; guarded by s.mu
	former  *tenure // in which it is also counted while it is handed to a new home; guarded by s.mu
	keys    nameKey
	flight  slots.FlightID
	lead    *volume.Store // where it is pending
	pending *volume.Pending
	records []replica.Record // see wire

	acks       chan *ack
	deliveries []delivery
	round      atomic.Int64 // grows with each tenure: answers of earlier ones do not count; -1: it has ended
	m          *cmap.Map    // the last that sameLives has seen; guarded by s.mu
	failed     bool         // lead could not store it; see abandon
	full       atomic.Bool  // a copy has no room
	resent     bool         // a copy was sent the payload
}

// commit brings a stamped entry to the whole group and makes it visible. When it returns nil the entry is
// acknowledged, but for the lease, which the caller looks at. After an error the outcome is open: the entry will
// be on the whole group, or nobody has it, or it was replaced by a newer one.
//
// The latch of the name is the caller's meanwhile. That the client goes away ends nothing.
//
// taken is called once the entry names its payload for good. Before that nothing was done, and the error is of kind
// Exhausted or StaleMap: another may have become the home since the entry was stamped, and nobody stamps under a map of which it is
// not. Afterwards it is of neither kind.
func (t *Target) commit(ctx context.Context, o *operation, lead *volume.Store, p *volume.Pending, taken func()) error {
	w := &write{t: t, s: o.s, tn: o.tn, flight: o.flight, keys: nameKey{o.bucket.ID, o.name}, lead: lead, pending: p}
	if err := w.enlist(ctx); err != nil {
		p.Abandon()
		t.drop(o)
		return err
	}
	if lead.Space().Room(space.Client) > 0 { // a full disk may refuse the entry, and then no replica must have it
		w.send()
	}
	err := p.TryWrite()
	if len(w.deliveries) == 0 && volume.IsUnwritten(err) {
		p.Abandon()
		w.s.mu.Lock()
		defer w.s.mu.Unlock()
		w.forget()
		return err
	}
	if taken(); err != nil {
		// Whether it will come to light here is not known; copies may have it.
		w.abandon(context.WithoutCancel(ctx))
		return outcomeUnknown(err)
	}
	done, err := w.drivePatiently(context.WithoutCancel(ctx))
	if err == nil {
		w.markAcknowledged()
	}
	if err = outcomeUnknown(err); done {
		return err
	}
	w.detach()
	return err
}

// detach lets a write go on without its client.
func (w *write) detach() {
	w.wire() // the caller may reuse the payload from here on
	select {
	case w.t.stuck <- w:
	default:
		w.t.opt.Logger.Warn("too many writes are waiting for unresponsive replicas", "slot", w.s.slot)
		w.giveIn()
	}
}

func (w *write) markAcknowledged() {
	st := w.tn.standing()
	safety.Mark(w.t.opt.Logger, safety.Event{Step: safety.WriteAcknowledged, Map: st.Map, Slot: w.s.slot, Copies: st.Copies,
		Entry: safety.Entry{Bucket: w.keys.bucket, Name: w.keys.name, Modified: w.pending.Modified()}})
}

// outcomeUnknown replaces the kinds that would say that nothing was done.
func outcomeUnknown(err error) error {
	if ais.IsKind(err, ais.StaleMap) || ais.IsKind(err, ais.Exhausted) {
		return ais.Errorf(ais.Unavailable, "write outcome unknown: %w", err)
	}
	return err
}

// wire returns the records as they are sent. They are a copy of the payload, which a sole replica never needs.
func (w *write) wire() []replica.Record {
	if w.records == nil {
		for _, r := range w.pending.Records() {
			w.records = append(w.records, r)
		}
	}
	return w.records
}

// enlist has the slot know of a write that was stamped, if this target is the home still and the replicas have room.
func (w *write) enlist(ctx context.Context) error {
	if err := w.checkRoom(ctx); err != nil {
		return err
	}
	w.t.lock(w.s)
	defer w.s.mu.Unlock()
	stamp, m := w.pending.Modified(), w.s.m
	stamped := replica.MomentOf(ais.Generation(stamp.Generation()), ais.MapVersion(stamp.MapVersion()))
	if home := w.s.home(); home != w.t.opt.Self || !w.s.ready || stamped > replica.MomentOf(m.Generation(), m.Version()) {
		return ais.Errorf(ais.StaleMap, "slot %d moved during the request", w.s.slot)
	}
	if w.tn.copies() != w.t.opt.copiesAt(w.keys.bucket, m.Version()) {
		return ais.Errorf(ais.StaleMap, "the copy count of the bucket has changed")
	}
	w.s.writes = append(w.s.writes, w)
	w.sameLives()
	return nil
}

// checkRoom asks the replicas that were full lately.
func (w *write) checkRoom(ctx context.Context) (err error) {
	if w.t.full.Trusted() {
		return nil
	}
	ctx, cancel := context.WithTimeout(space.Raise(ctx, w.pending.Priority()), roomPatience)
	defer cancel()
	w.s.mu.Lock()
	all := w.members()
	w.s.mu.Unlock()
	for _, to := range all {
		err = cmp.Or(err, w.t.full.Check(to.node, w.pending.Priority(), func() error {
			return w.t.giveExtent(ctx, w.s.slot, w.tn, to, &replica.Extent{Write: w.t.clock.Write(), Last: true})
		}))
	}
	return err
}

// sameLives reports whether the members of the group are the processes that they were, and notes them. s.mu is held,
// and the slot fresh.
func (w *write) sameLives() bool {
	before := w.m
	w.m = w.s.m
	return before == nil || before == w.m || !slices.ContainsFunc(w.tn.standing().Group(), func(id ais.NodeID) bool {
		was, known := before.Node(id)
		now, ok := w.m.Node(id)
		return known && ok && was.Epoch != now.Epoch
	})
}

// forget ends the operation. s.mu is held.
func (w *write) forget() {
	w.round.Store(-1)
	w.t.flights.End(w.flight)
	w.s.writes = slices.DeleteFunc(w.s.writes, func(x *write) bool { return x == w })
	w.s.leave(w.tn)
	if w.former != nil {
		w.s.leave(w.former)
	}
}

// drive goes on until the write is on the whole group (done, nil), is out of this target's hands (done, an
// error), or ctx ends (not done, an error).
func (w *write) drive(ctx context.Context) (done bool, err error) {
	if w.failed {
		return w.awaitDeliveries(ctx), ais.Errorf(ais.Unavailable, "write outcome unknown")
	}
	check := time.NewTicker(liveness.Interval)
	defer check.Stop()
	for {
		changed := w.t.news.next()
		home := w.follow()
		if !home {
			return true, w.handOn(ctx)
		}
		all := w.send()
		if w.complete(all) {
			return true, w.release()
		}
		var retry <-chan time.Time
		if d, ok := w.nextTry(); ok {
			retry = time.After(d)
		}
		select {
		case a := <-w.acks:
			if err := w.answered(ctx, a); err != nil {
				return false, err
			}
		case <-changed:
		case <-retry:
		case <-check.C:
			w.noteSilent(all)
		case <-ctx.Done():
			w.noteSilent(all) // the turns of runStuck end before the first tick
			return false, ais.Errorf(ais.Unavailable, "a replica of slot %d did not respond; write outcome unknown", w.s.slot)
		}
	}
}

// follow moves the write into the newest tenure of its slot. It reports whether this target still is the home.
func (w *write) follow() bool {
	w.t.lock(w.s)
	defer w.s.mu.Unlock()
	home := w.s.home()
	now := w.s.tenure(w.tn.copies())
	moved := now != w.tn
	if moved {
		now.ops++
		if home == w.t.opt.Self {
			w.s.leave(w.tn)
		} else {
			// The seal must wait for the handoff. Until it ends the record is in no index here, so
			// the new home would take over and backfill without it.
			w.former = w.tn
		}
		w.tn = now
	}
	if !w.sameLives() || moved {
		// What a copy had under an older map, or in an earlier life, it may have lost, or dropped, since.
		w.round.Add(1)
		for i, d := range w.deliveries {
			w.deliveries[i] = delivery{to: d.to, short: d.short}
		}
	}
	return home == w.t.opt.Self && w.s.ready
}

// complete ends the write if all have it, in the tenure in which it is counted.
func (w *write) complete(all []member) bool {
	if slices.ContainsFunc(all, func(m member) bool { return !w.at(m).held }) {
		return false
	}
	w.t.lock(w.s)
	defer w.s.mu.Unlock()
	if w.s.home() != w.t.opt.Self || !w.s.ready || w.s.tenure(w.tn.copies()) != w.tn || w.s.m != w.m {
		return false // there is a newer map: all is looked at again
	}
	w.tn.open = w.tn.open || w.t.mayTakeOver(w.tn.standing())
	return w.tn.open
}

// release makes the write visible and ends it.
func (w *write) release() error {
	err := w.pending.Release()
	w.s.mu.Lock()
	w.forget()
	w.s.mu.Unlock()
	w.t.steady.moved(w.s.slot, w.tn.copies())
	return err
}

// giveIn ends a write that is out of this target's hands: the entry stays here above what is stable, and
// whoever is or becomes the home puts it on the whole group before anybody sees it.
func (w *write) giveIn() {
	w.s.mu.Lock()
	w.t.unready(w.s)
	w.s.mu.Unlock()
	if err := w.pending.Release(); err != nil {
		w.t.opt.Logger.Debug("cannot index an unfinished write", "slot", w.s.slot, "err", err)
	}
	w.s.mu.Lock()
	w.forget()
	w.s.mu.Unlock()
	w.t.news.tell()
}
