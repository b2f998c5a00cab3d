package target

import (
	"bytes"
	"context"
	"io"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// remoteReader reads an object whose bytes lie on another target. It is for one goroutine.
type remoteReader struct {
	t      *Target
	from   ais.NodeID
	slot   ais.Slot
	object *ais.Object
	inline []byte
	parts  []volume.RecordPart
	damage error // of the local copy, for which this one stands in; the error for an extent that no target supplies
}

func newRemoteReader(t *Target, from ais.NodeID, slot ais.Slot, o *ais.Object, record replica.Record) (*remoteReader, error) {
	inline, parts, err := volume.RecordPayload(record)
	if err != nil {
		return nil, err
	}
	if a := &o.Attributes; len(a.Encryption) > 0 {
		pieces := make([]sse.Piece, len(parts))
		for i := range parts {
			pieces[i] = sse.Piece{Write: parts[i].Write, Size: parts[i].Size}
		}
		a.Encryption = sse.Carry(a.Encryption, pieces)
	}
	return &remoteReader{t: t, from: from, slot: slot, object: o, inline: inline, parts: parts}, nil
}

func (r *remoteReader) Object() *ais.Object { return r.object }
func (r *remoteReader) Inline() []byte      { return r.inline }
func (r *remoteReader) Close() error        { return nil }

// Part implements ais.ObjectReader.
func (r *remoteReader) Part(n int) (offset, size int64, ok bool) {
	if r.object.PartCount == 0 {
		return 0, r.object.Size, n == 1
	}
	for i := range r.parts {
		if r.parts[i].Number == n {
			return offset, r.parts[i].Size, true
		}
		offset += r.parts[i].Size
	}
	return 0, 0, false
}

// PartChecksum returns the checksum of one part of a multipart object.
func (r *remoteReader) PartChecksum(n int) (sum ais.Checksum, ok bool) {
	i := slices.IndexFunc(r.parts, func(p volume.RecordPart) bool { return p.Number == n })
	if i < 0 {
		return sum, false
	}
	return r.parts[i].Checksum, true
}

// Parts are the parts of a multipart object.
func (r *remoteReader) Parts() []ais.PartInfo {
	l := make([]ais.PartInfo, 0, len(r.parts))
	for i := range r.parts {
		p := &r.parts[i]
		l = append(l, ais.PartInfo{Number: p.Number, Size: p.Size, ETag: p.ETag, Checksum: p.Checksum})
	}
	return l
}

// WriteRange implements ais.ObjectReader.
func (r *remoteReader) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	if offset < 0 || size < 0 || offset+size > r.object.Size {
		return ais.Errorf(ais.Invalid, "range %d+%d of an object of %d bytes", offset, size, r.object.Size)
	}
	if err := r.object.CheckContent(); err != nil {
		return err
	}
	if r.parts == nil {
		_, err := io.Copy(w, bytes.NewReader(r.inline[offset:offset+size]))
		return err
	}
	for i := range r.parts {
		p := &r.parts[i]
		if offset >= p.Size {
			offset -= p.Size
			continue
		}
		n := min(size, p.Size-offset)
		if err := r.writePart(ctx, w, p, offset, n); err != nil {
			return err
		}
		if size -= n; size == 0 {
			return nil
		}
		offset = 0
	}
	return nil
}

// writePart sends size bytes of one write from offset.
func (r *remoteReader) writePart(ctx context.Context, w io.Writer, p *volume.RecordPart, offset, size int64) error {
	for size > 0 {
		seq := offset / p.ExtentSize
		x, err := r.fetch(ctx, &replica.FetchExtent{Slot: r.slot, Write: p.Write, Sequence: uint32(seq)})
		if err != nil && r.damage != nil && ctx.Err() == nil {
			return r.damage
		}
		if ais.IsKind(err, ais.NotFound) { // of the object that is no word
			err = ais.Errorf(ais.Unavailable, "node %s no longer holds the object: %w", r.from, err)
		}
		if err != nil {
			return err
		}
		payload, _, err := volume.RecordPayload(x.Record)
		if err != nil {
			return err
		}
		from := offset - seq*p.ExtentSize
		if from >= int64(len(payload)) {
			return ais.Errorf(ais.Corrupt, "extent %d of write %s has %d bytes", seq, p.Write, len(payload))
		}
		n := min(size, int64(len(payload))-from)
		if _, err := w.Write(payload[from : from+n]); err != nil {
			return err
		}
		offset, size = offset+n, size-n
	}
	return nil
}

// fetch reads an extent from the last source, or else from any target that may hold the slot, this one included.
func (r *remoteReader) fetch(ctx context.Context, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	ask := func(id ais.NodeID) (*replica.FetchedExtent, error) {
		if id == r.t.opt.Self {
			return r.t.FetchExtent(ctx, id, q)
		}
		call, cancel := context.WithTimeout(ctx, healPatience)
		defer cancel()
		return r.t.opt.Peers.FetchExtent(call, id, q)
	}
	x, err := ask(r.from)
	if err == nil {
		return x, nil
	}
	for _, id := range replica.Stand(r.t.cluster.Load(), r.slot, r.t.opt.Copies(r.object.Bucket)).Holders() {
		if id == r.from {
			continue
		}
		if x, err := ask(id); err == nil {
			r.from = id
			return x, nil
		}
	}
	return nil, err
}
