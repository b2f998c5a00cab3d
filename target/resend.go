package target

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// resendCount counts the work of givePayload and sendMissing.
type resendCount struct{ payloads, bytes atomic.Int64 }

// Resends reports how often, since the target was opened, it has sent a payload from disk because a replica missed it
// during the upload, and how many bytes it sent. Both stay zero while no node, disk or connection changes.
func (t *Target) Resends() (payloads, bytes int64) {
	return t.resends.payloads.Load(), t.resends.bytes.Load()
}

// givePayload sends a copy the extents that records refer to and it lacks. A large payload may take longer than any
// deadline of the write, so only a stall, a cancellation or a new map ends the transfer.
func (t *Target) givePayload(ctx context.Context, slot ais.Slot, tn *tenure, to member, from *volume.Store, records []replica.Record) error {
	t.resends.payloads.Add(1)
	version := t.cluster.Load().Version()
	x := transfer{t: t, slot: slot, tn: tn, from: from, to: to, sent: func(n int) error {
		t.resends.bytes.Add(int64(n))
		if errors.Is(ctx.Err(), context.Canceled) || ctx.Err() != nil && t.Sealed() < t.cluster.Load().Version() || t.cluster.Load().Version() != version {
			return ais.Errorf(ais.Unavailable, "sending a payload of slot %d was interrupted", slot)
		}
		return nil
	}}
	for _, r := range records {
		writes, err := volume.CommitWrites(r)
		if err == nil {
			err = x.send(space.Raise(context.WithoutCancel(ctx), space.Reclaim), writes)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// drivePatiently is drive for a waiting client. The time starts again when it was spent on sending a payload.
func (w *write) drivePatiently(ctx context.Context) (done bool, err error) {
	if len(w.deliveries) == 0 && w.follow() && w.complete(w.send()) { // a sole replica waits for nobody, and needs no timers
		return true, w.release()
	}
	for range ais.CopiesMax {
		w.resent = false
		turn, cancel := context.WithTimeout(ctx, writePatience+w.t.opt.SpinUp())
		done, err = w.drive(turn)
		cancel()
		if done || !w.resent || w.stamped.Full() {
			break
		}
	}
	return done, err
}

// transfer sends stored extents to one member of a replica set.
type transfer struct {
	t          *Target
	slot       ais.Slot
	tn         *tenure
	from       *volume.Store
	to         member
	first      uint32                // earlier extents are left out
	references bool                  // erasure-coded extents are sent as their locations
	sent       func(bytes int) error // optional; called after each extent, and an error ends the transfer
}

func (x *transfer) send(ctx context.Context, writes []volume.WriteRange) error {
	for _, w := range writes {
		for seq := x.first; seq < w.Extents; seq++ {
			record, err := x.from.ReadExtent(ctx, w.Write, seq, x.references)
			if err != nil {
				return err
			}
			call, cancel := context.WithTimeout(ctx, writePatience+x.t.opt.SpinUp())
			err = x.t.giveExtent(call, x.slot, x.tn, x.to, &replica.Extent{Write: w.Write, Record: record, Last: seq == w.Extents-1})
			cancel()
			if err == nil && x.sent != nil {
				err = x.sent(len(record))
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// receivers returns the current tenure of a copy count and its members other than the operation's lead store.
func (t *Target) receivers(o *operation, copies int) (*tenure, []member) {
	return o.s.Members(copies, o.lead)
}
