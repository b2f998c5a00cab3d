package target

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/target/retain"
)

// drainPoll is how often Drain looks at the writes, which mostly end within one sync.
const drainPoll = time.Millisecond

// Drain waits until the writes that a frozen bucket had in progress have ended.
func (t *Target) Drain(ctx context.Context, b *ais.Bucket) error {
	for last := t.slots.Flights.Newest(); t.slots.Flights.AnyUpTo(b.ID, last); {
		if flow.Sleep(ctx, drainPoll) != nil {
			return ais.Errorf(ais.Unavailable, "a write to bucket %s is still being replicated", b.Name)
		}
	}
	return nil
}

// liftedStamp returns the Created stamp that puts a version above the newest cut of its bucket. It is zero if the
// stamp of the record does that.
func liftedStamp(t *Target, cut ais.Cut) (ais.Stamp, error) {
	if cut.IsZero() {
		return ais.Stamp{}, nil
	}
	stamp := t.clock.Stamp()
	stamped := replica.MomentOf(ais.Generation(stamp.Generation()), ais.MapVersion(stamp.MapVersion()))
	switch taken := replica.MomentOf(cut.Generation, cut.Map); {
	case stamped < taken:
		return ais.Stamp{}, ais.Errorf(ais.StaleMap, "the bucket has a snapshot from a newer cluster map")
	case stamped == taken:
		return cut.Lift(stamp), nil
	}
	return ais.Stamp{}, nil
}

// checkCut is called after a read at a cut, which may be zero. The versions below it are complete only as long as its
// snapshot exists.
func checkCut(t *Target, b *ais.Bucket, cut ais.Cut) error {
	if cut.IsZero() {
		return nil
	}
	b = t.newest(b)
	switch {
	case slices.ContainsFunc(b.Snapshots, func(s ais.Snapshot) bool { return s.Cut == cut }):
		return nil
	case b.Cut.Stamp().Less(cut.Stamp()):
		return ais.Errorf(ais.StaleMap, "node %s does not know the snapshot yet", t.opt.Self)
	}
	return ais.NounErrorf(ais.NotFound, ais.NounBucket, "the snapshot no longer exists")
}

// checkRetained refuses to delete a version of a locked key that undo or a snapshot needs. found may be nil.
func (o *operation) checkRetained(b *ais.Bucket, found *finding, r *ais.DeleteRequest, now time.Time) error {
	head, err := o.tx.Head(*r.Version)
	found.addTo(&head)
	own := head.Of(*r.Version)
	if err != nil || !own.Exists() {
		return err
	}
	around, err := o.tx.Around(own.Created)
	if err != nil {
		return err
	}
	found.addTo(&around)
	slices.SortFunc(around.Records, func(a, b siteorder.Record) int { return a.Created.Compare(b.Created) })
	v := retain.Version{ID: own.Version, Marker: own.Kind == siteorder.Marker, Oldest: true}
	for _, other := range around.Records {
		if other.Created.Less(own.Created) {
			v.Oldest = false
		}
		if own.Created.Less(other.Created) {
			v.Next = &retain.Successor{ID: other.Version, ModifiedUnix: other.ModifiedUnix}
			break
		}
	}
	return v.CheckDelete(b, now, r.Bypass)
}

// at returns the finding without the versions above a cut, which may be zero.
func (f *finding) at(cut ais.Cut) *finding {
	then := *f
	for !cut.IsZero() && len(then.rows) > 0 && !cut.Follows(then.rows[0].item.Version) {
		then.rows = then.rows[1:]
	}
	return &then
}

// rowAt finds the version that a key had at a cut.
func (f *finding) rowAt(cut ais.Cut) (int, error) {
	then := f.at(cut).rows
	if len(then) == 0 || then[0].item.Kind != volume.ItemEntry {
		return 0, ais.NounErrorf(ais.NotFound, ais.NounObject, "object %q does not exist", f.o.name)
	}
	return len(f.rows) - len(then), nil
}
