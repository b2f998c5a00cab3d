package target

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
)

// abandon ends a write that the lead store has failed to make durable. Other members may have it, so the slot is taken
// over again, which brings the record to all of them if any has it.
func (w *write) abandon(ctx context.Context) {
	w.failed = true
	w.s.Interrupt()
	w.pending.Abandon() // only now, or the commit watermark could pass the record

	ctx, cancel := context.WithTimeout(ctx, writePatience)
	defer cancel()
	if !w.awaitDeliveries(ctx) {
		w.detach()
	}
}

// awaitDeliveries ends a failed write once no member can still receive it, and reports whether that was before the end
// of ctx. The takeover waits meanwhile, because it would miss a record that arrives after its comparison.
func (w *write) awaitDeliveries(ctx context.Context) bool {
	for {
		changed := w.t.news.next()
		w.forgetFenced()
		if len(w.deliveries) == 0 {
			w.giveIn()
			return true
		}
		w.resend()
		select {
		case a := <-w.acks:
			w.noteFate(a)
		case <-changed:
		case <-time.After(resendLongest):
		case <-ctx.Done():
			return false
		}
	}
}

// forgetFenced drops the deliveries to other nodes if the slot epoch has changed. They refuse the record once they have
// the new map, and a takeover waits for that.
func (w *write) forgetFenced() {
	if !w.stamped.TenureLasts() {
		w.deliveries = slices.DeleteFunc(w.deliveries, func(d delivery) bool { return d.to.Disk == nil })
	}
}

// resend sends a failed write to those of the members that it waits for whose delivery has failed.
func (w *write) resend() {
	if !slices.ContainsFunc(w.deliveries, delivery.due) {
		return
	}
	var all []member
	for _, d := range w.deliveries {
		all = append(all, d.to)
	}
	w.sendTo(all, w.stamped.Header(w.lead))
}

// noteFate drops a delivery that the member has answered. After an error of the network the record may yet arrive, so it
// is sent again.
func (w *write) noteFate(a *ack) {
	if ais.NounOf(a.err) != ais.NounNode {
		w.deliveries = slices.DeleteFunc(w.deliveries, func(d delivery) bool { return d.to == a.from })
		return
	}
	d := w.at(a.from)
	d.sent = false
	d.again = time.Now().Add(resendLongest)
}
