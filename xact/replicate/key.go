package replicate

import (
	"cmp"
	"context"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/replicamark"
)

// nounSkipped marks an outcome that a retry cannot change. The key is replicated again when it changes.
const nounSkipped ais.Noun = "not-replicated"

func skip(why string) error { return ais.NounErrorf(ais.Precondition, nounSkipped, "%s", why) }

// skipForeign is the outcome for a key under which the destination has an object that is no copy. It may be the later write.
func skipForeign(remedy string) error {
	return skip("the destination has an object that this replication has not written, which was kept: " + remedy + " that")
}

// open returns the current object of a key, or nil if the cluster answers that there is none.
func (s *sender) open(ctx context.Context, name string) (ais.ObjectReader, error) {
	b, err := s.env.Bucket(s.bucket.ID)
	if err != nil {
		return nil, err
	}
	reader, err := s.env.Objects.Open(ctx, b, name, nil)
	if noun := ais.NounOf(err); ais.IsKind(err, ais.NotFound) && (noun == ais.NounObject || noun == ais.NounMarker) {
		return nil, nil
	}
	return reader, err
}

// sync makes the copy of a key match its current object. It changes any other object only with Overwrite.
func (s *sender) sync(ctx context.Context, it item) (err error) {
	reader, err := s.open(ctx, it.Name)
	if err != nil {
		return err
	}
	if reader == nil {
		return s.syncAbsent(ctx, it)
	}
	defer func() { _ = reader.Close() }() // it was only read
	b, err := s.env.Bucket(s.bucket.ID)   // it may have been paired before this version was written
	if err != nil {
		return err
	}
	o := describe(b, reader.Object())
	if o.ownCopy && s.to.at.Prefix != "" {
		return skip("it is a copy that this bucket's replication has written")
	}
	if ofCustomer(&o.Attributes) {
		return skip("it is encrypted with a customer's key (SSE-C)")
	}
	there, err := s.copyOf(ctx, it.Name)
	if err != nil {
		return err
	}
	foreign := there != nil && !there.isOf(s.bucket, it.Name)
	adopt := foreign && s.Adopt && !o.Attributes.Archive.IsStub()
	if there != nil && o.matches(there) && !adopt {
		return cmp.Or(s.retag(ctx, o, foreign), s.hidden(ctx, it, false))
	}
	if foreign && !s.Overwrite {
		return skipForeign("--resync replaces")
	}
	if there != nil && o.mark.Created.Less(s.created(there)) && !s.justifies(it, there) && !there.predates(o.Object) {
		return skip("its copy is newer, and was kept: the bucket may have lost that version")
	}
	if err := s.mayUpload(o.Object); err != nil {
		return err
	}
	if reader, err = s.decrypted(reader); err != nil {
		return err
	}
	hidden := s.hidden(ctx, it, there == nil)
	if s.Overwrite { // the operator has asked for it, so no bucket that the object has passed may refuse it
		o.mark.Via = nil
	}
	err = s.to.guarded(ctx, it.Name, there, func(guard http.Header) error { return s.upload(ctx, o, reader, guard) })
	if err != nil {
		return err
	}
	s.sent(o.Size)
	return hidden
}

// retag gives a matching object of the destination the tags of its original.
func (s *sender) retag(ctx context.Context, o *object, foreign bool) error {
	if same, err := s.to.hasTags(ctx, o); err != nil || same {
		return err
	}
	if foreign && !s.Overwrite {
		return skipForeign("--resync replaces")
	}
	return s.to.SetTags(s.to.writing(ctx), s.to.key(o.Name), o.tags)
}

// syncAbsent deletes the copy of a key that has no object, if a deletion explains that.
func (s *sender) syncAbsent(ctx context.Context, it item) error {
	if !s.justifies(it, nil) {
		return nil
	}
	there, err := s.copyOf(ctx, it.Name)
	if ais.NounOf(err) == nounForeignKey {
		return nil
	}
	if err != nil || there == nil {
		return err
	}
	if !s.justifies(it, there) {
		return skip("its copy is newer than the deletion, and was kept: --prune deletes that")
	}
	if !there.isOf(s.bucket, it.Name) && !s.Overwrite {
		return skipForeign("--prune deletes")
	}
	err = s.to.guarded(ctx, it.Name, there, func(guard http.Header) error {
		return s.to.DeleteIf(s.to.writing(ctx), s.to.key(it.Name), guard.Get("If-Match"))
	})
	if err != nil {
		return err
	}
	s.sent(0)
	return nil
}

// justifies reports whether a deletion allows removing a copy, or replacing it with an older version. The deletion must
// be one that this replication has witnessed, and newer than the copy: an old tombstone can outlive a lost object.
func (s *sender) justifies(it item, there *copied) bool {
	return s.witnessed(it.Deleted) && s.created(there).Less(it.Deleted)
}

func (s *sender) witnessed(deletion ais.Stamp) bool {
	at, lossEnded := feed.PositionOf(deletion, 0), feed.Position(s.LossEnded)
	sinceLoss := lossEnded != (feed.Position{}) && lossEnded.Less(at) && !deletion.IsRestamp()
	return sinceLoss || feed.Position(s.DeletesAfter).Less(at)
}

// created returns the stamp of the version that a copy was made of, or zero if it is not known to be of this bucket.
func (s *sender) created(there *copied) ais.Stamp {
	if there == nil || there.mark.Source != replicamark.SourceOf(s.bucket) {
		return ais.Stamp{}
	}
	return there.mark.Created
}
