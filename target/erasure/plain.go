package erasure

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/stripe"
)

// Parity and known data shards disclose the remaining one. A byte of a parity shard is therefore plain, as in
// transport.Span, only if those of all data shards at its offset are.

// interval is the offsets from one up to another.
type interval struct{ from, to int64 }

// in returns what of it lies in size bytes from an offset.
func (v interval) in(off int64, size int) transport.Span {
	return transport.Span{From: int(v.from), To: int(v.to)}.Within(int(off), size)
}

type plainKey struct{}

// plainRange is a range of a data shard or a stripe.
type plainRange struct {
	volume ais.VolumeID
	interval
}

// WithPlain marks a range of a data shard or a stripe as plain, as in transport.Span, for ReadShardRaw.
func WithPlain(ctx context.Context, v ais.VolumeID, from, to int64) context.Context {
	return context.WithValue(ctx, plainKey{}, plainRange{v, interval{from, to}})
}

// plainPart returns what of a read is plain by WithPlain.
func plainPart(ctx context.Context, q span) transport.Span {
	r, ok := ctx.Value(plainKey{}).(plainRange)
	if ok && r.volume == q.volume {
		return r.in(q.off, q.size)
	}
	set, i := q.volume.Shard()
	if of, _ := r.volume.Shard(); !ok || of != set || !stripe.Is(r.volume) {
		return transport.Span{}
	}
	data, _, _ := set.Shape()
	beginsLast, endsFirst := i, i
	if i >= data {
		beginsLast, endsFirst = 0, data-1
	}
	width := stripe.Width(data)
	body := interval{width.Before(beginsLast, r.from-shard.HeaderSize), width.Before(endsFirst, r.to-shard.HeaderSize)}
	return body.in(q.off-shard.HeaderSize, q.size)
}

// stripeMarks finds the offsets at which all shards of a stripe that is being written are plain.
type stripeMarks struct {
	added  int64      // bytes of the stripe
	taken  int64      // bytes of each shard
	hidden []interval // of the shards; those that end before taken are dropped
}

// add notes the next size bytes of the stripe, and their plain part.
func (m *stripeMarks) add(width stripe.Width, size int, plain transport.Span) {
	plain = plain.Within(0, size)
	m.hide(width, m.added, m.added+int64(plain.From))
	m.hide(width, m.added+int64(plain.To), m.added+int64(size))
	m.added += int64(size)
}

func (m *stripeMarks) hide(width stripe.Width, from, to int64) {
	for i := range int(width) {
		if v := (interval{width.Before(i, from), width.Before(i, to)}); v.from < v.to {
			m.hidden = append(m.hidden, v)
		}
	}
}

// take returns the plain parts of the next size bytes of each shard. All bytes that they are made of have been added.
func (m *stripeMarks) take(width stripe.Width, size int) (plain []transport.Span) {
	between := func(from, to int64) {
		if part := (interval{from, to}).in(m.taken, size); part.From < part.To {
			plain = append(plain, part)
		}
	}
	slices.SortFunc(m.hidden, func(a, b interval) int { return cmp.Compare(a.from, b.from) })
	at := m.taken
	for _, v := range m.hidden {
		between(at, v.from)
		at = max(at, v.to)
	}
	between(at, width.Before(0, m.added))
	m.taken += int64(size)
	m.hidden = slices.DeleteFunc(m.hidden, func(v interval) bool { return v.to <= m.taken })
	return plain
}
