package feedservice

import (
	"context"
	"maps"
	"path/filepath"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target"
)

// Keys that are lost leave no record for a feed, so their loss must expire its cursors.

// handledFile is in the node's directory, and holds Service.handled in decimal.
const handledFile = "feed-losses"

// WatchLosses expires the cursors of the buckets that lose keys through damage on a target, until ctx ends. dir is the
// node's directory.
func (s *Service) WatchLosses(ctx context.Context, t *target.Target, fsys disk.FS, dir string) error {
	name := filepath.Join(dir, handledFile)
	text, _ := fsys.ReadFile(name) // without it, old losses only expire the cursors once more
	if lsn, err := strconv.ParseUint(string(text), 10, 64); err == nil {
		s.handled.Store(lsn)
	}
	for ; ctx.Err() == nil; flow.Poll(ctx, expireTick) {
		handled := ais.LSN(s.handled.Load())
		slots, last := t.LossesAfter(handled)
		// A target that is ready has a map of this start, so the node knows every feed that was on before.
		if last == handled || !t.AllReady() || s.lost(ctx, slots) != nil {
			continue
		}
		s.handled.Store(uint64(last))
		if err := fsys.WriteFileSync(name, strconv.AppendUint(nil, uint64(last), 10)); err != nil {
			s.Log.Warn("cursors of change feeds may expire again at the next start", "err", err)
		}
	}
	return nil
}

// checkLosses keeps a target from answering for a feed until WatchLosses has dealt with its losses.
func (s *Service) checkLosses(t *target.Target) error {
	handled := ais.LSN(s.handled.Load())
	if _, last := t.LossesAfter(handled); last != handled {
		return ais.Errorf(ais.Unavailable, "change feed: node %s has found damage", s.State.Self())
	}
	return nil
}

// Restored expires the cursors of the buckets that lose keys when this node's disks go back in time. It has other sites
// compare all buckets that they replicate here, because the other replicas may have gone back too.
func (s *Service) Restored(ctx context.Context) error {
	var all ais.SlotSet
	for slot := range ais.Slots {
		all.Add(ais.Slot(slot))
	}
	if err := s.lost(ctx, &all); err != nil {
		return err
	}
	return s.noteLosses(ctx, ais.CopiesMax)
}

// lost expires the cursors of the buckets for which no other target has all keys of some slots. It fails only if ctx ends.
func (s *Service) lost(ctx context.Context, slots *ais.SlotSet) error {
	view := s.State.View()
	sole := soleHolder(view.Map(), s.State.Self(), slots)
	for _, b := range view.Buckets() {
		if view.Copies(b) > sole {
			continue
		}
		if err := persist(ctx, b, s.reset); err != nil {
			return err
		}
	}
	return s.noteLosses(ctx, sole)
}

// noteLosses tells the senders of the buckets that have at most so many copies.
func (s *Service) noteLosses(ctx context.Context, copies int) error {
	view := s.State.View()
	for _, b := range view.Buckets() {
		if view.Copies(b) > copies || len(view.Receipts(b.ID)) == 0 {
			continue
		}
		if err := persist(ctx, b, s.noteLoss); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) noteLoss(ctx context.Context, id ais.BucketID) error {
	b, ok := s.State.BucketByID(id)
	if !ok {
		return nil
	}
	next := *b
	feed.NoteLoss(&next)
	_, err := s.Update(ctx, next)
	return err
}

// persist repeats a change of a bucket until it succeeds or ctx ends.
func persist(ctx context.Context, b *ais.Bucket, change func(context.Context, ais.BucketID) error) error {
	for err := change(ctx, b.ID); err != nil; err = change(ctx, b.ID) {
		if _ = flow.Sleep(ctx, retryAfter); ctx.Err() != nil {
			return ais.Errorf(ais.Canceled, "record a loss in bucket %q: %w", b.Name, err)
		}
	}
	return nil
}

// soleHolder returns the highest copy count for which a node was a whole replica set of one of the slots, or 0.
func soleHolder(m *cmap.Map, id ais.NodeID, slots *ais.SlotSet) (copies int) {
	placement := cmap.NewMemo(m, 0)
	for slot := range slots.All() {
		for _, set := range placement.Groups(slot, 2) {
			if len(set.Nodes) == 0 || set.Nodes[0] != id {
				continue
			}
			if copies = 1; len(set.Nodes) == 1 {
				return ais.CopiesMax
			}
		}
	}
	return copies
}

func (s *Service) reset(ctx context.Context, id ais.BucketID) error {
	b, ok := s.State.BucketByID(id)
	if !ok {
		return nil
	}
	next, changed := afterLoss(s.State.Map(), b, time.Now())
	if !changed {
		return nil
	}
	if _, err := s.Update(ctx, next); err != nil {
		return err
	}
	s.Log.Warn("objects may be lost: the bucket's feed cursors have expired, and the cleanup of its archive is suspended", "bucket", b.Name)
	return nil
}

// afterLoss returns a bucket whose feed and archive cleanup do not take lost keys for deleted ones.
func afterLoss(m *cmap.Map, b *ais.Bucket, now time.Time) (next ais.Bucket, changed bool) {
	next = *b
	next.Properties = maps.Clone(b.Properties)
	delete(next.Properties, ais.PropertyArchiveIntact)
	if b.HasFeed() {
		feed.RestartUnder(m, &next, now)
	}
	return next, b.HasFeed() || len(next.Properties) != len(b.Properties)
}
