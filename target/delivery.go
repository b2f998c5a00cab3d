package target

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// delivery is the state of a write at one member.
type delivery struct {
	to     member
	held   bool          // it has the write durably, in this tenure
	sent   bool          // it has not answered yet
	silent time.Time     // since when it owes an answer, over all attempts; zero if it does not. An error is an answer
	short  bool          // it has answered that it is full; it may have stored the write all the same
	wait   time.Duration // after a failure
	again  time.Time     // when that wait ends
}

// due reports whether the member neither has the write nor is being sent it.
func (d delivery) due() bool { return !d.held && !d.sent }

// at returns the delivery to a member. It is valid until the next call.
func (w *write) at(to member) *delivery {
	i := slices.IndexFunc(w.deliveries, func(d delivery) bool { return d.to == to })
	if i < 0 {
		i, w.deliveries = len(w.deliveries), append(w.deliveries, delivery{to: to})
	}
	return &w.deliveries[i]
}

type ack struct {
	from  member
	round int64
	err   error
}

// send sends the write to all who lack it. It reports who must have it.
func (w *write) send() []member {
	sent := make([]member, 0, ais.CopiesMax) // stays on the stack
	for _, d := range w.deliveries {
		if !d.due() {
			sent = append(sent, d.to)
		}
	}
	all, header, due := w.stamped.Dispatch(w.lead, sent)
	if due {
		w.sendTo(all, header)
	}
	return all
}

// sendTo adds the records to a message, and sends it to those of some members that lack it.
func (w *write) sendTo(all []member, msg replica.Write) {
	msg.Records = w.wire()
	if w.acks == nil {
		w.acks = make(chan *ack, 4*(ais.CopiesMax+1))
	}
	now := time.Now()
	for _, to := range all {
		d := w.at(to)
		if d.held || d.sent || d.again.After(now) {
			continue
		}
		d.sent = true
		if d.silent.IsZero() {
			d.silent = now
		}
		round := w.stamped.Round()
		done := func(err error) {
			if w.stamped.Round() == round { // else nobody may take it
				w.acks <- &ack{to, round, err}
			}
		}
		if to.Disk != nil {
			adoptAt(to.Disk, w.records, volume.AdoptOptions{Copies: msg.Copies, Overdraw: true}, done)
			continue
		}
		w.t.opt.Peers.Write(to.Node, &msg, done)
	}
}

// noteSilent has the nodes checked that owe an answer.
func (w *write) noteSilent(all []member) {
	for _, to := range all {
		if since := w.at(to).silent; to.Node != 0 && !since.IsZero() {
			w.t.liveness.Waiting(to.Node, since)
		}
	}
}

// ping asks a question that a target answers from memory.
func (t *Target) ping(ctx context.Context, id ais.NodeID) error {
	_, err := t.opt.Peers.Seal(ctx, id, &replica.Seal{Map: 1})
	return err
}

// answered takes the answer of a copy. An error is for the client.
func (w *write) answered(ctx context.Context, a *ack) error {
	if a.round != w.stamped.Round() {
		return nil
	}
	d := w.at(a.from)
	d.sent = false
	if ais.NounOf(a.err) != ais.NounNode {
		d.silent = time.Time{}
		w.t.liveness.Answered(a.from.Node)
	}
	if a.err == nil {
		d.held = true
		return nil
	}
	if ais.IsKind(a.err, ais.Precondition) && ais.NounOf(a.err) == ais.NounPayload {
		err := w.t.givePayload(ctx, w.s.ID(), w.stamped.Tenure(), a.from, w.lead, w.records)
		if err == nil {
			w.resent = true
			return nil // and it is sent again
		}
		if ais.IsKind(err, ais.Exhausted) {
			a.err = err
		}
	}
	d.wait = min(max(2*d.wait, resendFirst), resendLongest)
	d.again = time.Now().Add(d.wait)
	if ais.IsKind(a.err, ais.Exhausted) {
		if w.t.full.Refused(a.from.Node, w.pending.Priority(), d.short); !d.short {
			d.short = true
		} else if w.stamped.MarkFull() && w.pending.Priority() != space.System { // a delete needs little room, and waits for it
			return a.err
		}
	}
	return nil
}

// nextTry is how long it is until a copy that failed is tried again.
func (w *write) nextTry() (d time.Duration, ok bool) {
	now := time.Now()
	for _, x := range w.deliveries {
		if left := max(x.again.Sub(now), time.Millisecond); x.again.After(now) && (!ok || left < d) {
			d, ok = left, true
		}
	}
	return d, ok
}

// deliver sends one write and waits for the answer. A full replica confirms it the second time.
func (t *Target) deliver(ctx context.Context, to ais.NodeID, w *replica.Write) error {
	done := make(chan error, 1)
	for again := false; ; again = true {
		t.opt.Peers.Write(to, w, func(err error) { done <- err })
		select {
		case err := <-done:
			if again || !ais.IsKind(err, ais.Exhausted) {
				return err
			}
		case <-ctx.Done():
			return ais.Errorf(ais.Unavailable, "node %s does not answer: %w", to, ctx.Err())
		}
	}
}

// adoptAt has a further local copy take records.
func adoptAt(m *mount, records []replica.Record, o volume.AdoptOptions, done func(error)) {
	st, err := m.Serving()
	if err != nil {
		done(err)
		return
	}
	st.Adopt(neighbor.Plain(records), o, done)
}

func (t *Target) giveExtent(ctx context.Context, slot ais.Slot, tn *tenure, to member, x *replica.Extent) error {
	x.Slot = slot
	if to.Disk != nil {
		st, err := to.Disk.Serving()
		if err != nil {
			return err
		}
		return storeExtent(ctx, st, x, nil)
	}
	if x.Copies, x.Epoch = uint8(tn.Copies()), tn.FirstEpoch(); space.PriorityOf(ctx) >= space.Reclaim {
		x.Epoch = replica.EpochOwed
	}
	return t.opt.Peers.Extent(ctx, to.Node, x)
}
