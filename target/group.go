package target

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/liveness"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/replica"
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

// write is a stamped entry on its way to the whole group. It is driven by one goroutine at a time.
type write struct {
	t       *Target
	s       *slots.Slot
	stamped slots.Write   // its part of the slot's state
	lead    *volume.Store // where it is pending
	pending *volume.Pending
	records []replica.Record // see wire

	acks       chan *ack
	deliveries []delivery
	failed     bool // lead could not store it; see abandon
	resent     bool // a copy was sent the payload
	disks      int  // that have it, at least, once it is complete or handed off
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
	w := &write{t: t, s: o.s, lead: lead, pending: p}
	if err := w.enlist(ctx, o); err != nil {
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
		w.stamped.End()
		return err
	}
	if taken(); err != nil {
		// Whether it will come to light here is not known; copies may have it.
		w.abandon(context.WithoutCancel(ctx))
		return outcomeUnknown(err)
	}
	done, err := w.drivePatiently(context.WithoutCancel(ctx))
	if err == nil {
		err = w.checkMinimum(o.bucket)
	}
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
		w.t.opt.Logger.Warn("too many writes are waiting for unresponsive replicas", "slot", w.s.ID())
		w.giveIn()
	}
}

// checkMinimum withholds the acknowledgement of a write that has lost replicas on its way. The write itself stands.
func (w *write) checkMinimum(b *ais.Bucket) error {
	if err := w.stamped.CheckMinimum(b, w.disks); err != nil {
		return ais.NounErrorf(ais.Unavailable, ais.NounCopies, "write outcome unknown: %w", err)
	}
	return nil
}

func (w *write) markAcknowledged() {
	st, key := w.stamped.Tenure().Standing(), w.stamped.Key()
	invariant.Mark(w.t.opt.Logger, invariant.Event{Step: invariant.WriteAcknowledged, Map: st.Map, Slot: w.s.ID(), Copies: st.Copies,
		Entry: invariant.Entry{Bucket: key.Bucket, Name: key.Name, Modified: w.pending.Modified()}})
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
func (w *write) enlist(ctx context.Context, o *operation) error {
	if err := w.checkRoom(ctx, o.permit); err != nil {
		return err
	}
	return w.stamped.Enlist(o.permit, o.key(), w.pending)
}

// checkRoom asks the replicas that were full lately.
func (w *write) checkRoom(ctx context.Context, permit slots.Permit) (err error) {
	if w.t.full.Trusted() {
		return nil
	}
	ctx, cancel := context.WithTimeout(space.Raise(ctx, w.pending.Priority()), roomPatience)
	defer cancel()
	tn, all := permit.Members(w.lead)
	for _, to := range all {
		err = cmp.Or(err, w.t.full.Check(to.Node, w.pending.Priority(), func() error {
			return w.t.giveExtent(ctx, w.s.ID(), tn, to, &replica.Extent{Write: w.t.clock.Write(), Last: true})
		}))
	}
	return err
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
			return false, ais.Errorf(ais.Unavailable, "a replica of slot %d did not respond; write outcome unknown", w.s.ID())
		}
	}
}

// follow moves the write into the newest tenure of its slot. It reports whether this target still is the home.
func (w *write) follow() bool {
	home, newRound := w.stamped.Follow()
	if newRound {
		for i, d := range w.deliveries {
			w.deliveries[i] = delivery{to: d.to, short: d.short}
		}
	}
	return home
}

// complete ends the write if all have it, in the tenure in which it is counted.
func (w *write) complete(all []member) bool {
	if slices.ContainsFunc(all, func(m member) bool { return !w.at(m).held }) {
		return false
	}
	w.disks = 1 + len(all)
	return w.stamped.MayAcknowledge()
}

// release makes the write visible and ends it.
func (w *write) release() error {
	err := w.pending.Release()
	w.stamped.End()
	w.t.slots.Watermarks.Moved(w.s.ID(), w.stamped.Tenure().Copies())
	return err
}

// giveIn ends a write that is out of this target's hands: the entry stays here above what is stable, and
// whoever is or becomes the home puts it on the whole group before anybody sees it.
func (w *write) giveIn() {
	w.s.Interrupt()
	if err := w.pending.Release(); err != nil {
		w.t.opt.Logger.Debug("cannot index an unfinished write", "slot", w.s.ID(), "err", err)
	}
	w.stamped.End()
	w.t.news.tell()
}
