package target

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// A body can take hours to arrive, and the client cannot send it again. If its slot has moved by then, the target
// that received it sends the extents to the new replica set and asks the new home to commit them. A gateway
// that is a target takes large bodies in the same way, so that they do not pass through the home.

// forwardSmall is how long a body in memory waits for a home. The gateway can usually send such a body again.
const forwardSmall = 5 * time.Second

// Received is an object or part whose body has arrived and has been verified.
type Received struct {
	Bucket     ais.BucketID
	Name       string
	Attributes ais.Attributes // of a part only ETag and Checksum
	Condition  ais.Condition
	Upload     ais.WriteID // zero unless it is a part
	Part       int
	// ModifiedUnix is the time to record for an object, in milliseconds; 0 is now.
	ModifiedUnix int64

	Inline []byte
	Write  ais.WriteID // of the extents; zero if the body is Inline
	Size   int64
	Saved  int64 // the part of Size that compression saves
}

// Committed is the result of committing a Received: an object or a part.
type Committed struct {
	Object *ais.Object
	Part   ais.PartInfo
}

// admit says why this target may not receive a body of that size now.
func (o *operation) admit(t *Target, size int64) error {
	err := t.orders(o)
	if err == nil || t.beginning() != nil {
		return err
	}
	if home, ok := o.m.Home(o.s.ID()); ok && home != t.opt.Self && t.opt.Receives(o.bucket.Name, o.name, size) {
		o.guest = true
		return nil
	}
	return err
}

// Commit stores a body that another target has received. After an error of kind StaleMap, or one with the noun
// payload, nothing has been written.
func (t *Target) Commit(ctx context.Context, b *ais.Bucket, r *Received) (Committed, error) {
	if err := t.enter(b.ID); err != nil {
		return Committed{}, err
	}
	defer t.leave(b.ID)
	o, err := t.operate(b, r.Name)
	if err == nil {
		err = t.orders(o)
	}
	if err != nil {
		return Committed{}, notDone(err)
	}
	p := payload{t: t, inline: r.Inline, named: true} // the sender drops the extents if this fails
	defer p.release()
	if !r.Write.IsZero() {
		if err := t.stage(ctx, o); err != nil {
			return Committed{}, notDone(err)
		}
		p.on = o
		if p.staged, err = o.lead.Restage(b.ID, r.Name, r.Write, r.Size, r.Saved); err != nil {
			return Committed{}, err
		}
	}
	done, err := t.commitHere(ctx, o, r, &p)
	if lease := t.opt.Lease(); lease != nil && !ais.IsKind(err, ais.StaleMap) {
		return Committed{}, lease
	}
	return done, err
}

func (t *Target) commitHere(ctx context.Context, o *operation, r *Received, p *payload) (done Committed, err error) {
	if r.Upload.IsZero() {
		entry := volume.Entry{Attributes: r.Attributes, ModifiedUnix: cmp.Or(r.ModifiedUnix, t.opt.Latest().UnixMilli()), Payload: p.inline, Staged: p.staged}
		done.Object, err = t.put(ctx, o, &r.Condition, entry, p.taken)
	} else {
		done.Part, err = t.putPart(ctx, o, r, p)
	}
	return done, err
}

// store commits a body that this target has received, here or at the slot's new home.
func (t *Target) store(ctx context.Context, o *operation, r Received, p *payload) (done Committed, forwarded bool, err error) {
	if err := t.awaitDeletion(ctx, o.bucket.ID, deletionWait, t.enter); err != nil {
		return done, false, err
	}
	defer t.leave(o.bucket.ID)
	stays := o.bucket.Cached() // another home may have changed the backend since this copy was fetched
	if stays || p.relay == nil || !o.guest && p.relay.current(o) {
		began := time.Now()
		done, err = t.commitHere(ctx, o, &r, p)
		if err == nil {
			t.budget.Wrote(time.Since(began))
		}
		if stays || p.named || !ais.IsKind(err, ais.StaleMap) {
			return done, false, err
		}
	}
	done, err = t.forward(ctx, o, r, p)
	if err == nil && p.staged != nil {
		p.staged.Stored()
	}
	return done, true, err
}

// current reports whether the extents went to the replica set that the slot has now.
func (r *relay) current(o *operation) bool {
	tn, _ := r.t.receivers(o, r.t.opt.copiesAt(o.bucket.ID, r.t.cluster.Load().Version()))
	return tn == r.tn
}

func (t *Target) forward(ctx context.Context, o *operation, r Received, p *payload) (done Committed, err error) {
	r.Bucket, r.Name, r.Inline = o.bucket.ID, o.name, p.inline
	patience := forwardSmall
	if p.staged != nil {
		patience = writePatience
		r.Write, r.Size, r.Saved = p.staged.Write(), p.staged.Size(), p.staged.Saved()
	}
	patience += t.opt.SpinUp()
	for {
		began := time.Now()
		tn, members := t.receivers(o, t.opt.copiesAt(o.bucket.ID, t.cluster.Load().Version()))
		if err = p.sendMissing(ctx, o, tn, members); err == nil {
			began = time.Now()
		}
		switch {
		case err != nil:
			err = notDone(err)
		case tn.Standing().Home() == 0:
			err = ais.Errorf(ais.StaleMap, "slot %d has no home", o.s.ID())
		case tn.Standing().Home() == t.opt.Self:
			done, err = t.Commit(ctx, o.bucket, &r)
		default:
			done, err = t.opt.Forward(ctx, tn.Standing().Home(), &r)
		}
		if p.relay != nil && ais.NounOf(err) == ais.NounPayload {
			p.relay.failed[member{Node: tn.Standing().Home()}] = true
			err = ais.Errorf(ais.StaleMap, "%w", err)
		}
		if !ais.IsKind(err, ais.StaleMap) {
			// Releasing the payload drops only extents that no entry names. After an unknown outcome one may follow.
			p.named = ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.Canceled)
			return done, err
		}
		if patience -= time.Since(began) + askAgain; patience < 0 || ctx.Err() != nil || ais.NounOf(err) == ais.NounLost {
			return done, err
		}
		_ = flow.Sleep(ctx, askAgain)
	}
}

// sendMissing sends the staged extents to those members that have not received them.
func (p *payload) sendMissing(ctx context.Context, o *operation, tn *tenure, members []member) error {
	r := p.relay
	if r == nil {
		return nil
	}
	for _, to := range members {
		if !slices.Contains(r.to, to) {
			r.to, r.failed[to] = append(r.to, to), true
		}
		if r.failed[to] {
			x := transfer{t: p.t, slot: o.s.ID(), tn: tn, from: o.lead, to: to, first: p.staged.Coded(), sent: func(n int) error {
				p.t.resends.bytes.Add(int64(n))
				return nil
			}}
			p.t.resends.payloads.Add(1)
			err := x.send(ctx, []volume.WriteRange{p.staged.Range()})
			if err == nil && x.first > 0 {
				err = r.end(ctx, p.staged, tn, to)
			}
			// The home reports any other member that does not answer, and sends it what it lacks.
			if err != nil && (to.Node == tn.Standing().Home() || ais.IsKind(err, ais.Exhausted)) {
				return err
			}
			r.failed[to] = err != nil
		}
	}
	if tn.Standing().Has(p.t.opt.Self) {
		return p.staged.Index(ctx)
	}
	return nil
}

// Writing reports whether any client write is in progress on this target.
func (t *Target) Writing() bool {
	t.writes.mu.Lock()
	defer t.writes.mu.Unlock()
	return len(t.writes.open) > 0 || t.writes.uploads.Load() > 0
}
