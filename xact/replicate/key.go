package replicate

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/feed"
	"github.com/ais/ais/sse"
)

// nounSkipped marks an outcome that a retry cannot change. The key is replicated again when it changes.
const nounSkipped ais.Noun = "not-replicated"

func skip(why string) error { return ais.NounErrorf(ais.Precondition, nounSkipped, "%s", why) }

// open returns the current object of a key, or nil if the cluster answers that there is none.
func (r *run) open(ctx context.Context, name string) (ais.ObjectReader, error) {
	b, err := r.env.Bucket(r.bucket.ID)
	if err != nil {
		return nil, err
	}
	reader, err := r.env.Objects.Open(ctx, b, name, nil)
	if noun := ais.NounOf(err); ais.IsKind(err, ais.NotFound) && (noun == ais.NounObject || noun == ais.NounMarker) {
		return nil, nil
	}
	return reader, err
}

// sync makes the copy of a key match its current object. It does not change the progress.
func (r *run) sync(ctx context.Context, d destination, it item) (err error) {
	reader, err := r.open(ctx, it.name)
	if err != nil {
		return err
	}
	if reader == nil {
		return r.syncAbsent(ctx, d, it)
	}
	defer func() { _ = reader.Close() }() // it was only read
	o := describe(r.bucket, reader.Object())
	if o.ownCopy && d.at.Prefix != "" {
		return skip("it is a copy that this bucket's replication has written")
	}
	var envelope *sse.Envelope
	if o.encrypted() {
		if envelope, err = sse.Decode(o.Attributes.Encryption); err != nil {
			return err
		}
		if envelope.Method == sse.Customer {
			return skip("it is encrypted with a customer's key (SSE-C)")
		}
	}
	there, err := r.copyOf(ctx, d, it.name)
	if err != nil {
		return err
	}
	if there != nil && o.matches(there) {
		return d.retag(ctx, o)
	}
	if there != nil && o.Created.Less(r.created(there)) && !r.justifies(it, there) {
		return skip("its copy is newer, and was kept: the bucket may have lost that version")
	}
	if o.Attributes.Archive.IsStub() {
		return skip("it was archived before it was copied: restore it")
	}
	if envelope != nil {
		key, err := r.Envelopes.OpenEnvelope(o.Attributes.Encryption)
		if err != nil {
			return err
		}
		plain, err := sse.Read(reader, envelope, key)
		if err != nil {
			key.Wipe()
			return err
		}
		reader = plain
	}
	u := upload{destination: d, object: o, reader: reader, pace: func(bytes int64) error {
		r.task.Pulse()
		return cmp.Or(r.checkBound(), r.env.Transfer(ctx, r.task, bytes))
	}}
	if err := u.send(ctx); err != nil {
		return err
	}
	r.task.Done(1, o.Size)
	return nil
}

// syncAbsent deletes the copy of a key that has no object, if a deletion explains that.
func (r *run) syncAbsent(ctx context.Context, d destination, it item) error {
	if !r.justifies(it, nil) {
		return nil
	}
	there, err := r.copyOf(ctx, d, it.name)
	if ais.NounOf(err) == nounForeignKey {
		return nil
	}
	if err != nil || there == nil || !r.justifies(it, there) {
		return err
	}
	if err := d.remove(ctx, it.name); err != nil {
		return err
	}
	r.task.Done(1, 0)
	return nil
}

// justifies reports whether a deletion allows removing a copy, or replacing it with an older version. The deletion must
// be one that this replication has witnessed, and newer than the copy: an old tombstone can outlive a lost object.
func (r *run) justifies(it item, there *copied) bool {
	return r.DeletesAfter.Less(feed.PositionOf(it.deleted, 0)) && r.created(there).Less(it.deleted)
}

// created returns the stamp of the version that a copy was made of, or zero if it is not known to be of this bucket.
func (r *run) created(there *copied) ais.Stamp {
	if there == nil || there.mark.source != sourceOf(r.bucket) {
		return ais.Stamp{}
	}
	return there.mark.created
}
