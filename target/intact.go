package target

import (
	"cmp"
	"context"
	"io"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// A read that meets damage takes the bytes from another copy, and leaves the repair to runHeal. The local index alone
// says which write is served, so no copy can supply an older one.

// openStored opens a version that the lead store has.
func (t *Target) openStored(ctx context.Context, o *operation, v *ais.VersionID) (ais.ObjectReader, error) {
	r, err := o.lead.Open(o.bucket.ID, o.name, v)
	switch {
	case ais.IsKind(err, ais.Corrupt):
		return t.openIntact(ctx, o, v, untilAccepted(o.lead, err))
	case err != nil:
		return nil, err
	case r.Inline() == nil && r.Object().Size > 0 && t.disks.Config().VerifyGet:
		return &fallbackReader{Reader: r, t: t, o: o}, nil
	}
	return r, nil
}

// statStored is openStored without the bytes.
func (t *Target) statStored(ctx context.Context, o *operation, v *ais.VersionID) (*ais.Object, error) {
	object, err := o.lead.Stat(o.bucket.ID, o.name, v)
	if !ais.IsKind(err, ais.Corrupt) {
		return object, err
	}
	r, err := t.openIntact(ctx, o, v, untilAccepted(o.lead, err))
	if err != nil {
		return nil, err
	}
	return r.Object(), r.Close()
}

// untilAccepted makes damage Unavailable while a store is an incomplete copy: a better one may have the bytes.
func untilAccepted(store *volume.Store, damage error) error {
	if store.Shortfall() == nil {
		return damage
	}
	return ais.Errorf(ais.Unavailable, "the disk was restored from an incomplete copy: %v", damage)
}

// openIntact opens another copy of a version that the lead store cannot open. It returns damage if there is none.
func (t *Target) openIntact(ctx context.Context, o *operation, v *ais.VersionID, damage error) (ais.ObjectReader, error) {
	it, indexed, err := o.lead.IndexedVersion(o.bucket.ID, o.name, v)
	if err != nil || indexed == nil || indexed.DeleteMarker {
		return nil, damage
	}
	for _, from := range t.sourcesOf(o, it.Copies) {
		r, err := t.openCopy(ctx, o, from, it)
		if err != nil {
			continue
		}
		t.healReadLater(o)
		now, _, err := o.lead.IndexedVersion(o.bucket.ID, o.name, &it.Version)
		if err != nil || now.Modified != it.Modified { // it may have been dropped as never acknowledged
			return nil, ais.Errorf(ais.StaleMap, "%q changed while it was read from another replica", o.name)
		}
		r.object.Latest, r.damage = indexed.Latest, damage
		return r, nil
	}
	return nil, damage
}

// sourcesOf returns the targets that may have another copy of an operation's name. Those that are down come last.
func (t *Target) sourcesOf(o *operation, copies uint8) []ais.NodeID {
	m := t.Map()
	var up, down []ais.NodeID
	for _, id := range t.holders(o.s.ID(), []volume.Item{{Copies: copies}}) {
		if isDown(m, id) {
			down = append(down, id)
		} else {
			up = append(up, id)
		}
	}
	return append(up, down...)
}

func (t *Target) healReadLater(o *operation) {
	if on := t.mountOf(o.lead); on != nil {
		t.healLater(on, o.s.ID())
	}
}

// errNoCopy says that a target does not have a write.
var errNoCopy = ais.Errorf(ais.NotFound, "the target has no copy of the write")

// openCopy opens one target's copy of an item.
func (t *Target) openCopy(ctx context.Context, o *operation, from ais.NodeID, it volume.Item) (*remoteReader, error) {
	ctx, cancel := context.WithTimeout(ctx, healPatience)
	defer cancel()
	record, err := t.fetchRecord(ctx, from, o.s.ID(), it)
	if err != nil {
		return nil, err
	}
	if record == nil {
		return t.openRestamped(ctx, o, from, it)
	}
	object, err := volume.RecordObject(record)
	if err != nil {
		return nil, err
	}
	return newRemoteReader(t, from, o.s.ID(), object, record)
}

// openRestamped opens a target's copy of an item's write that has another version stamp. A change of attributes gives a new
// stamp too. So those of the other copy are served only if they are the local ones, or newer and committed.
func (t *Target) openRestamped(ctx context.Context, o *operation, from ais.NodeID, it volume.Item) (*remoteReader, error) {
	other, err := t.fetchRestamped(ctx, from, o.s.ID(), it)
	if err != nil {
		return nil, err
	}
	object, err := o.lead.Stat(it.Bucket, it.Name, &it.Version)
	switch {
	case !ais.IsKind(err, ais.Corrupt):
		if err == nil && object.Modified != it.Modified {
			err = errNoCopy
		}
	case other.supersedes:
		object, err = volume.RecordObject(other.record)
	case o.lead.WasRecord(it, other.asLocal):
		object, err = volume.RecordObject(other.asLocal)
	}
	if err != nil {
		return nil, err
	}
	return newRemoteReader(t, from, o.s.ID(), object, other.record)
}

// restamped is a copy of a write under another version stamp.
type restamped struct {
	record     replica.Record
	asLocal    replica.Record // the same with the stamp of the local item
	supersedes bool           // it is newer than that item, and committed
}

// fetchRestamped returns errNoCopy if a target has no intact copy of an item's write under another stamp.
func (t *Target) fetchRestamped(ctx context.Context, from ais.NodeID, slot ais.Slot, it volume.Item) (r restamped, _ error) {
	held, err := t.heldLike(ctx, from, slot, it)
	if err != nil {
		return r, err
	}
	i := slices.IndexFunc(held.Items, func(x volume.Item) bool {
		sameWrite := x.Kind == volume.ItemEntry && x.Version == it.Version && x.Created == it.Created && x.Size == it.Size && x.Hash == it.Hash
		return sameWrite && x.Modified != it.Modified
	})
	if i < 0 {
		return r, errNoCopy
	}
	other := held.Items[i]
	r.supersedes = it.Modified.Less(other.Modified) && !held.Word.Stable.Less(other.Modified)
	r.record, err = t.fetchRecord(ctx, from, slot, other)
	if r.record == nil {
		return r, cmp.Or(err, errNoCopy)
	}
	r.asLocal, err = volume.Restamp(r.record, it.Modified)
	return r, err
}

// heldLike returns what a target has of an item's version, with its commit watermark.
func (t *Target) heldLike(ctx context.Context, id ais.NodeID, slot ais.Slot, it volume.Item) (*replica.Held, error) {
	if id != t.opt.Self {
		return t.lookLike(ctx, id, slot, int(it.Copies), t.Map().Version(), &it)
	}
	held := &replica.Held{}
	held.Word, _ = t.word(slot, int(it.Copies))
	for _, m := range t.disks.Holders(slot) {
		if st := m.Store(); st != nil {
			like, _ := st.ItemsLike(it) // another disk may have it
			held.Items = append(held.Items, like...)
		}
	}
	return held, nil
}

// fetchRecord returns nil if a target has no intact record of an item.
func (t *Target) fetchRecord(ctx context.Context, from ais.NodeID, slot ais.Slot, it volume.Item) (replica.Record, error) {
	reply, err := t.opt.Peers.Fetch(ctx, from, &replica.Fetch{Slot: slot, Items: []volume.Item{it}, Bytes: neighbor.FetchBytes})
	switch {
	case lacking(err):
		return nil, nil
	case err != nil || len(reply.Records) != 1 || len(reply.Records[0]) == 0:
		return nil, err
	}
	return reply.Records[0][0], nil
}

// fallbackReader reads a large object. After damage it goes on from other copies, behind what the client has got: what was
// sent was verified. Extents are named by their write, so they are the same on every copy, whatever the stamp of its record.
type fallbackReader struct {
	*volume.Reader
	t *Target
	o *operation
}

// sentWriter counts what has gone through.
type sentWriter struct {
	io.Writer
	sent int64
}

func (w *sentWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	w.sent += int64(n)
	return n, err
}

// WriteRange implements ais.ObjectReader.
func (r *fallbackReader) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	out := &sentWriter{Writer: w}
	err := r.Reader.WriteRange(ctx, out, offset, size)
	if !ais.IsKind(err, ais.Corrupt) {
		return err
	}
	err = untilAccepted(r.o.lead, err)
	r.t.healReadLater(r.o)
	sources := r.t.sourcesOf(r.o, uint8(r.o.copies))
	if len(sources) == 0 {
		return err
	}
	rest := remoteReader{t: r.t, from: sources[0], slot: r.o.s.ID(), object: r.Object(), parts: r.RecordParts(), damage: err}
	return rest.WriteRange(ctx, w, offset+out.sent, size-out.sent)
}
