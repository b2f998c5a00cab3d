package target

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/replica"
)

// tinyBody is the size of the smaller of the two buffers for bodies that go into one record.
const tinyBody = 16 << 10

func (t *Target) getBody(n int) *[]byte {
	pool, size := &t.small, ais.InlineMax+1
	if n <= tinyBody {
		pool, size = &t.tiny, tinyBody
	}
	if b, ok := pool.Get().(*[]byte); ok {
		return b
	}
	b := make([]byte, size)
	return &b
}

func (t *Target) putBody(b *[]byte) {
	if len(*b) == tinyBody {
		t.tiny.Put(b)
	} else {
		t.small.Put(b)
	}
}

// fill reads until p is full or the body gives an error. Unlike io.ReadFull it tells a body that has
// ended, io.EOF, from one that was cut and says so by io.ErrUnexpectedEOF.
func fill(body io.Reader, p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var k int
		k, err = body.Read(p[n:])
		n += k
	}
	if n == len(p) {
		err = nil
	}
	return n, err
}

// bodyError names a body that ended too soon. An error that says of itself what it means passes: its
// cause may well be the end of a connection. want is -1 where the size was not known.
func bodyError(err error, want, got int64) error {
	if _, says := errors.AsType[*ais.Error](err); says || !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return err
	}
	if want < 0 {
		return ais.NounErrorf(ais.Invalid, ais.NounBody, "the request body ended after %d bytes: %w", got, io.ErrUnexpectedEOF)
	}
	return ais.NounErrorf(ais.Invalid, ais.NounBody, "the body ended after %d of %d bytes: %w", got, want, io.ErrUnexpectedEOF)
}

// payload is the bytes of a write before they have a name: in memory, or staged in extents, here and on the
// other copies.
type payload struct {
	t      *Target
	on     *operation // set where the body is staged
	buf    *[]byte
	inline []byte
	staged *volume.Staged
	relay  *relay
	named  bool

	replicated int64 // at most so many bytes are in extents on a disk
}

// taken says that an entry names the payload.
func (p *payload) taken() { p.named = true }

func (p *payload) release() {
	if p.buf != nil {
		p.t.putBody(p.buf)
		p.buf = nil
	}
	if p.on != nil {
		p.on.s.Unstage()
		p.on = nil
	}
	switch {
	case p.staged == nil:
	case p.named: // whatever became of the entry, it may come to light
		p.staged.Taken()
	default:
		p.staged.Abort()
		p.relay.drop(p.staged.Write())
	}
}

// read takes a whole body in. size is -1 where it is not known. With stage set it is staged however
// small it is.
func (t *Target) read(ctx context.Context, o *operation, body io.Reader, size int64, stage bool) (payload, error) {
	p := payload{t: t}
	if !stage && size <= ais.InlineMax {
		n := int(size)
		if size < 0 {
			n = ais.InlineMax + 1
		}
		p.buf = t.getBody(n)
		got, err := fill(body, (*p.buf)[:n])
		if size >= 0 && err == nil || size < 0 && err == io.EOF {
			p.inline = (*p.buf)[:got]
			return p, nil
		}
		if err != nil {
			p.release()
			return p, bodyError(err, size, int64(got))
		}
		body = io.MultiReader(bytes.NewReader((*p.buf)[:got]), body)
	} else if size >= 0 {
		body = io.LimitReader(body, size)
	}
	if err := t.stage(ctx, o); err != nil {
		p.release()
		return p, err
	}
	p.on = o
	p.relay = t.newRelay(ctx, o)
	p.staged = o.lead.StageLending(o.bucket.ID, o.name, p.relay.extent)
	coding := t.opt.Coding(o.bucket.ID, size)
	if coding != nil {
		coding.Unencrypted = o.unencrypted
	}
	p.staged.Code(coding)
	if o.guest && !p.relay.tn.Standing().Has(t.opt.Self) && !p.staged.BeginCoding(ctx) { // it would store a needless copy
		p.release()
		return p, ais.Errorf(ais.StaleMap, "this target is not a replica of slot %d", o.s.ID())
	}
	if o.begin != nil {
		o.begin(p.staged.Write())
	}
	from := &source{Reader: body}
	gate := t.newRoomGate(ctx, o.bucket, p.staged, from, size)
	if coding == nil {
		gate.next = ais.ExtentMax // the request has waited for the first
	}
	got, err := p.staged.Receive(ctx, gate)
	p.replicated = max(0, got-int64(p.staged.Coded())*ais.ExtentMax) + ais.ExtentMax // another copy may have one more
	if err == nil && size >= 0 && got < size {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		p.release()
		if err = bodyError(err, size, got); !from.failed {
			err = notDone(err)
		}
		return p, err
	}
	if err := p.relay.last(p.staged); err != nil {
		p.release()
		return p, notDone(err)
	}
	return p, nil
}

// source is a body that remembers whether it failed: what fails else is a disk.
type source struct {
	io.Reader
	failed bool
}

func (s *source) Read(p []byte) (n int, err error) {
	n, err = s.Reader.Read(p)
	s.failed = s.failed || err != nil && err != io.EOF
	return n, err
}

// stage has the slot of an operation stay on its mountpath while a body comes.
func (t *Target) stage(ctx context.Context, o *operation) error {
	moved, err := o.s.Stage(ctx, o.lead, o.copies)
	if err != nil {
		return err
	}
	if moved != nil {
		o.lead = moved
	}
	o.staged = true
	return nil
}

// relay sends the extents of a body to the other copies while it is being received. It is a courtesy: what a
// copy lacks when the record comes it is given then. But where one has no room the body ends: the write could not be
// acknowledged, and as long as nothing names the body it is certain that it does not stand.
type relay struct {
	ctx    context.Context
	t      *Target
	slot   ais.Slot
	tn     *tenure
	to     []member
	failed map[member]bool
	sent   bool
	plain  bool // operation.unencrypted
}

func (t *Target) newRelay(ctx context.Context, o *operation) *relay {
	r := &relay{ctx: ctx, t: t, slot: o.s.ID(), failed: map[member]bool{}, plain: o.unencrypted}
	r.tn, r.to = t.receivers(o, t.opt.copiesAt(o.bucket.ID, t.cluster.Load().Version()))
	return r
}

// extent passes one extent on. The error is that of a copy that has no room.
func (r *relay) extent(write ais.WriteID, record []byte, buffer *bufpool.Shared) error {
	r.sent = true
	for _, to := range r.to {
		if err := r.give(to, &replica.Extent{Write: write, Record: record, Lent: buffer}); err != nil {
			return err
		}
	}
	return nil
}

func (r *relay) give(to member, x *replica.Extent) error {
	if r.failed[to] {
		return nil
	}
	if r.plain {
		markPayload(x)
	}
	err := r.t.giveExtent(r.ctx, r.slot, r.tn, to, x)
	if ais.IsKind(err, ais.Exhausted) {
		return err
	}
	r.failed[to] = err != nil
	return nil
}

// markPayload lets the payload of an extent travel outside TLS, but neither its head nor its block table.
func markPayload(x *replica.Extent) {
	if record, headLen, err := format.DecodeHead(x.Record, 0, 0); err == nil {
		x.PlainFrom, x.PlainTo = headLen, headLen+int(record.Stored)
	}
}

// last waits until the lead store and the copies have all extents, or their locations, durably. They all sync at once.
// The error is that of the lead store, or of a copy that has no room.
func (r *relay) last(g *volume.Staged) error {
	if r.sent = g.Size() > 0; !r.sent {
		return nil
	}
	ctx, cancel := context.WithCancel(r.ctx)
	defer cancel()
	var wg sync.WaitGroup
	errs := make([]error, len(r.to))
	for i, to := range r.to {
		if !r.failed[to] {
			wg.Go(func() { errs[i] = r.end(ctx, g, r.tn, to) })
		}
	}
	err := g.Sync()
	if err == nil && r.tn.Standing().Has(r.t.opt.Self) {
		err = g.Index(ctx)
	}
	if err != nil {
		cancel() // the body is given up, whatever the copies answer
	}
	wg.Wait()
	for i, to := range r.to {
		if ais.IsKind(errs[i], ais.Exhausted) {
			return errs[i]
		}
		r.failed[to] = r.failed[to] || errs[i] != nil
	}
	return err
}

// end sends a copy the locations of the coded extents, and waits until all that it was sent is durable.
func (r *relay) end(ctx context.Context, g *volume.Staged, tn *tenure, to member) error {
	for list := range g.Locations() {
		if err := r.t.giveExtent(ctx, r.slot, tn, to, &replica.Extent{Write: g.Write(), Record: list}); err != nil {
			return err
		}
	}
	return r.t.giveExtent(ctx, r.slot, tn, to, &replica.Extent{Write: g.Write(), Last: true})
}

// drop tells the other copies that nothing will name the extents. One that has failed to answer may have some too.
func (r *relay) drop(write ais.WriteID) {
	if r == nil || !r.sent {
		return
	}
	for _, to := range r.to {
		_ = r.t.giveExtent(r.ctx, r.slot, r.tn, to, &replica.Extent{Write: write, Drop: true}) // who does not hear it finds out when it starts
	}
}
