package localstore

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// Receiver is the target as other nodes reach it. It implements peers.Receiver.
type Receiver struct{ store *Store }

// Receiver returns the side of the store that serves other nodes.
func (s *Store) Receiver() Receiver { return Receiver{s} }

func (r Receiver) target() (Target, error) {
	t := r.store.opened.Load()
	if t == nil {
		return nil, ais.Errorf(ais.Unavailable, "the target is starting")
	}
	return t.Target, nil
}

// Commit stores a body that another target has received. StaleMap means that nothing was written.
func (r Receiver) Commit(ctx context.Context, b *ais.Bucket, body *target.Received) (target.Committed, error) {
	t, err := r.store.target()
	if err != nil {
		return target.Committed{}, err
	}
	return t.Commit(ctx, b, body)
}

// Quiesce waits for the writes in progress in a bucket that is being deleted. In any other bucket they might never
// pause, so it does not wait.
func (r Receiver) Quiesce(ctx context.Context, b *ais.Bucket) error {
	t, err := r.target()
	if err != nil || !b.Deleting {
		return err
	}
	return t.Quiesce(ctx, b)
}

// Drain waits for the writes that a bucket has in progress now.
func (r Receiver) Drain(ctx context.Context, b *ais.Bucket) error {
	t, err := r.target()
	if err != nil {
		return err
	}
	return t.Drain(ctx, b)
}

// Write implements peers.Receiver.
func (r Receiver) Write(from ais.NodeID, w *replica.Write, done func(error)) {
	t, err := r.target()
	if err != nil {
		done(err)
		return
	}
	t.Write(from, w, done)
}

// BorrowsExtents implements peers.ExtentBorrower: a store copies each extent, or holds its buffer.
func (Receiver) BorrowsExtents() {}

// Extent implements peers.Receiver.
func (r Receiver) Extent(ctx context.Context, from ais.NodeID, x *replica.Extent) error {
	t, err := r.target()
	if err != nil {
		return err
	}
	return t.Extent(ctx, from, x)
}

// Stable implements peers.Receiver.
func (r Receiver) Stable(from ais.NodeID, s *replica.Stable) {
	if t, err := r.target(); err == nil {
		t.Stable(from, s)
	}
}

// answer calls a method of the target, if it is open.
func answer[Q, A any](ctx context.Context, r Receiver, from ais.NodeID, q Q, method func(Target, context.Context, ais.NodeID, Q) (A, error)) (A, error) {
	t, err := r.target()
	if err != nil {
		var none A
		return none, err
	}
	return method(t, ctx, from, q)
}

// Seal implements peers.Receiver.
func (r Receiver) Seal(ctx context.Context, from ais.NodeID, q *replica.Seal) (*replica.Sealed, error) {
	return answer(ctx, r, from, q, Target.Seal)
}

// Look implements peers.Receiver.
func (r Receiver) Look(ctx context.Context, from ais.NodeID, q *replica.Look) (*replica.Held, error) {
	return answer(ctx, r, from, q, Target.Look)
}

// Scan implements peers.Receiver.
func (r Receiver) Scan(ctx context.Context, from ais.NodeID, q *replica.Scan) (*replica.Scanned, error) {
	return answer(ctx, r, from, q, Target.Scan)
}

// ScanSlots implements peers.SlotScanner.
func (r Receiver) ScanSlots(ctx context.Context, from ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error) {
	return answer(ctx, r, from, q, Target.ScanSlots)
}

// Replaces implements peers.Successor.
func (r Receiver) Replaces(ctx context.Context, from ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	return answer(ctx, r, from, q, Target.Replaces)
}

// LocateLogs implements precopy.Source.
func (r Receiver) LocateLogs(ctx context.Context, from ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	return answer(ctx, r, from, q, Target.LocateLogs)
}

// ReadPage implements precopy.Source.
func (r Receiver) ReadPage(ctx context.Context, from ais.NodeID, q precopy.Read) (precopy.Page, error) {
	return answer(ctx, r, from, q, Target.ReadPage)
}

// Fetch implements peers.Receiver.
func (r Receiver) Fetch(ctx context.Context, from ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	return answer(ctx, r, from, q, Target.Fetch)
}

// FetchExtent implements peers.Receiver.
func (r Receiver) FetchExtent(ctx context.Context, from ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	return answer(ctx, r, from, q, Target.FetchExtent)
}

// Packed implements peers.Receiver.
func (r Receiver) Packed(ctx context.Context, from ais.NodeID, q *replica.Packed) (*replica.Repointed, error) {
	return answer(ctx, r, from, q, Target.Packed)
}

// WherePacked implements peers.Receiver.
func (r Receiver) WherePacked(ctx context.Context, from ais.NodeID, q *replica.Packed) (*replica.Packed, error) {
	return answer(ctx, r, from, q, Target.WherePacked)
}

// States implements peers.Receiver.
func (r Receiver) States(ctx context.Context, from ais.NodeID, q *replica.States) (*replica.Stated, error) {
	return answer(ctx, r, from, q, Target.States)
}

// Words implements peers.Receiver.
func (r Receiver) Words(ctx context.Context, from ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	return answer(ctx, r, from, q, Target.Words)
}

// ListRaw implements peers.Receiver.
func (r Receiver) ListRaw(ctx context.Context, from ais.NodeID, q *replica.ListRaw) (*replica.RawList, error) {
	return answer(ctx, r, from, q, Target.ListRaw)
}

// List implements peers.Receiver.
func (r Receiver) List(ctx context.Context, from ais.NodeID, q *replica.ListHomed) (*ais.ListPage, error) {
	return answer(ctx, r, from, q, Target.List)
}

// ListUploads implements peers.Receiver.
func (r Receiver) ListUploads(ctx context.Context, from ais.NodeID, q *replica.ListHomed) (*ais.UploadPage, error) {
	return answer(ctx, r, from, q, Target.ListUploads)
}
