package reclaim

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/mountpath/volume"
)

func (r *rig) references(ctx context.Context, shard ais.VolumeID, size int64, visit func(ais.BucketID, volume.Packed) bool) error {
	return r.walk(ctx, shard, size, func(slot ais.Slot, _ ais.Stamp) bool { return visit(r.bucket, volume.Packed{Slot: slot}) })
}

// slotLog is a slot whose newest entry is so far above the commit watermark.
type slotLog byte

func (l slotLog) Newest(ais.Slot, uint8) (ais.Stamp, error) { return ais.Stamp{1, byte(l)}, nil }
func (l slotLog) Stable(ais.Slot, uint8) ais.Stamp          { return ais.Stamp{1} }

func TestOutTargetKeepsSetsUntilItsEntriesAreReplaced(t *testing.T) {
	type disks = []volume.Presence
	has, not, newer := disks{volume.Present}, disks{volume.Absent}, disks{volume.Superseded}
	for name, c := range map[string]struct {
		old, added      disks   // nil: no reply
		backfills, down bool    // the old replica; another node
		ahead           slotLog // of the old replica
		free            bool
	}{
		"both have it":                  {old: has, added: has, backfills: true, free: true},
		"both have its tombstone":       {old: newer, added: newer, backfills: true, free: true},
		"deleted long ago":              {old: not, added: not, free: true},
		"overwritten":                   {old: newer, added: not, free: true},
		"uncommitted overwrite":         {old: newer, added: not, ahead: 1},
		"the same, of an extent":        {old: not, added: not, ahead: 1},
		"another key is being written":  {old: has, added: has, ahead: 1, free: true},
		"not backfilled":                {old: has, added: not},
		"on one of two local replicas":  {old: has, added: disks{volume.Present, volume.Absent}},
		"damaged":                       {old: disks{volume.Unusable}, added: has},
		"only the out node may have it": {old: not, added: not, backfills: true},
		"no reply":                      {old: has},
		"another node is down":          {old: has, added: has, down: true},
	} {
		r := newRig(t)
		r.bucket = r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "cold", Policy: "ec=2+1"}}).Bucket.ID
		own := record{r.slotAt(1), 1}
		old, _ := r.View().Map().Home(own.slot)
		r.Ask = func(_ context.Context, id ais.NodeID, _ ais.MapVersion, _ int, records []volume.Packed) ([]byte, error) {
			answer := Answer(c.added, false, true)
			if id == old {
				answer = Answer(c.old, !c.backfills, Committed([]slotLog{0, c.ahead}, own.slot, 2))
			} else if c.added == nil {
				return nil, errors.New("no reply")
			}
			return slices.Repeat([]byte{answer}, len(records)), nil
		}
		r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 5, State: cmap.Out}}})
		if c.down {
			r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: old%4 + 1, State: cmap.Down}}})
		}
		r.wantReferred(t, name, !c.free, [2][]record{nil, {own}})
		if mayBeReplaced(r.View().Map(), []ais.NodeID{4, 5}) {
			t.Errorf("%s: a target that is only silent may be replaced", name)
		}
	}
}
