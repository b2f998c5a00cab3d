package target

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/flow"
)

// A page waits so long for the writes in flight before its watermark, and then ends before them.
const (
	flightPatience = 500 * time.Millisecond
	flightPoll     = 2 * time.Millisecond
)

// Feed is a target's part in the change feeds (docs/internals/feed.md).
type Feed struct {
	Target *Target
	// Ask calls Rows on another target.
	Ask func(ctx context.Context, to ais.NodeID, q feed.Query) (feed.Rows, error)
}

// Clock answers the first round of a page. It advances the counter, so no two pages have the same watermark.
func (f Feed) Clock(ctx context.Context, q feed.Query) (feed.Clock, error) {
	t := f.Target
	if err := t.awaitMap(ctx, q.Map); err != nil {
		return feed.Clock{}, err
	}
	now := t.clock.Stamp()
	if ais.MapVersion(now.MapVersion()) != q.Map {
		return feed.Clock{}, errOtherMap(q.Map)
	}
	return feed.Clock{Now: feed.Watermark(now)}, nil
}

func errOtherMap(v ais.MapVersion) error {
	return ais.Errorf(ais.StaleMap, "change feed: map %d is not the current one", v)
}

// Part returns the changes in the slots of which this target is the home.
func (f Feed) Part(ctx context.Context, b *ais.Bucket, q feed.Query) (part feed.Part, err error) {
	t := f.Target
	t.clock.Raise(q.Until.Stamp().Counter())
	part.Safe = f.awaitFlights(ctx, b.ID, q.Until)

	// Only now: a write that has failed ends its flight after it has marked its slot for a takeover.
	interruptions, arrangement, stores := t.slots.Interruptions(), t.disks.Arrangement(), t.disks.Stores()
	if !t.AllReady() {
		return part, ais.Errorf(ais.Unavailable, "change feed: node %s is taking over slots", t.opt.Self)
	}
	h, err := t.homes(q.Map)
	if err != nil {
		return part, err
	}
	lacks := h.lacking(t, t.opt.Copies(b.ID))
	switch {
	case t.backfill.Claiming(): // read after lacks: a flush that has ended has counted its interruptions
		err = ais.Errorf(ais.Unavailable, "change feed: node %s is ending a backfill", t.opt.Self)
	case q.Limit > 0:
		err = f.read(ctx, h, lacks, b, q, &part)
	case lacks.Count() > 0:
		err = ais.Errorf(ais.Unavailable, "change feed: node %s is backfilling", t.opt.Self)
	}
	if ais.IsKind(err, ais.Corrupt) { // the read has started the repair
		err = ais.Errorf(ais.Unavailable, "change feed: node %s is repairing a record: %w", t.opt.Self, err)
	}
	if err != nil {
		return part, err
	}
	if t.slots.Interruptions() != interruptions || t.disks.Arrangement() != arrangement || !slices.Equal(stores, t.disks.Stores()) {
		return part, ais.Errorf(ais.Unavailable, "change feed: slots of node %s have moved during the read", t.opt.Self)
	}
	if err := t.current(h); err != nil {
		return part, err
	}
	part.State = t.newest(b).Properties[ais.PropertyFeed]
	return part, t.opt.Lease()
}

func (f Feed) awaitFlights(ctx context.Context, b ais.BucketID, until feed.Position) feed.Position {
	for end := time.Now().Add(flightPatience); ; _ = flow.Sleep(ctx, flightPoll) {
		if safe := f.Target.slots.Flights.Safe(b, until); safe == until || ctx.Err() != nil || time.Now().After(end) {
			return safe
		}
	}
}

func (f Feed) read(ctx context.Context, h *homed, lacks *ais.SlotSet, b *ais.Bucket, q feed.Query, part *feed.Part) error {
	runs, err := f.inSync(h, lacks, q)
	if err != nil {
		return err
	}
	if lacks.Count() == 0 {
		part.Run = feed.Merge(q.Limit, runs...)
		return nil
	}
	rows, err := f.neighborRows(ctx, h, lacks, q)
	if err != nil {
		return err
	}
	part.Run = feed.Merge(q.Limit, append(runs, rows...)...)
	return f.resolveAll(ctx, lacks, b, q.Until, part)
}

// inSync reads the slots that are in sync here. Their index has only records that are on every replica.
func (f Feed) inSync(h *homed, lacks *ais.SlotSet, q feed.Query) (runs []feed.Run, err error) {
	t := f.Target
	t.disks.Pin()
	defer t.disks.Unpin()
	leads, err := h.leads(t, t.opt.Copies(q.Bucket))
	if err != nil {
		return nil, err
	}
	for st, slots := range leads {
		if err := complete(st, q.Bucket); err != nil {
			return nil, err
		}
		run, err := st.Changes(q.Bucket, q.After, q.Limit, func(slot ais.Slot) bool { return slots.Has(slot) && !lacks.Has(slot) })
		if err != nil {
			return nil, err
		}
		runs = append(runs, run)
	}
	return runs, nil
}

// retains implements volume.Options.Retains.
func (t *Target) retains(id ais.BucketID, tombstone ais.Stamp, slot ais.Slot) bool {
	return t.beingCopied() || feed.Retains(t.newest(&ais.Bucket{ID: id}), feed.PositionOf(tombstone, slot))
}

func (t *Target) hasFeed(id ais.BucketID) bool { return t.newest(&ais.Bucket{ID: id}).HasFeed() }
