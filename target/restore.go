package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/restore"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
)

// RestoreDisks returns the view of a target with which its node detects a restore from a snapshot.
func (t *Target) RestoreDisks() *restore.Disks {
	return &restore.Disks{
		Self: t.opt.Self, Slots: t.scope, Map: t.Map, Counts: t.classes, Epoch: t.clock.Epoch, Rewound: t.disks.Rewound, Outdate: t.disks.Restored,
		Mountpaths: func() (all []restore.Mountpath) {
			for d, st := range t.disks.Serving() {
				all = append(all, restore.Mountpath{ID: d.Path.ID, FS: d.Path.FS, Dir: d.Path.Data(), Store: st})
			}
			return all
		},
		Doubt: func(ctx context.Context, doubts []restore.Doubt) error {
			for changed := t.Changed(); !t.begun.Load(); changed = t.Changed() {
				if !flow.Wait(ctx, changed) {
					return ctx.Err()
				}
			}
			return t.disks.Doubt(ctx, doubts)
		},
		Lead: func(_ *cmap.Map, slot ais.Slot, copies int) (restore.Store, error) { return t.disks.Lead(slot, copies) },
		Word: func(slot ais.Slot, copies int) replica.Word {
			w, view := t.word(slot, copies)
			w.Groups, _ = view.Witness(t.standingOf(t.Map(), slot, copies), t.opt.Self) // what the lead store backs
			return w
		},
		Flush: func() { t.tellStables(t.steady.count()) },
		Kept: func(b ais.BucketID, stamped ais.MapVersion) bool {
			h := t.opt.histories()[b]
			return t.opt.BucketOpen(b) == nil && (h == nil || stamped >= h.Last().Since)
		},
		Rewritten: func(copies int, since ais.MapVersion) bool {
			return diskHost{t}.Rewritten(since, ^ais.MapVersion(0))&^holding.Above(copies-1) != 0
		},
	}
}

// Confirmed returns the last committed records that a peer is known to have stored.
//
// Deprecated: A node compares its disks with its peers by itself.
func (t *Target) Confirmed(id ais.NodeID) []replica.SlotStamp { return t.RestoreDisks().Confirmed(id) }

// LostConfirmed reports whether a slot that is marked as in sync lacks one of the records that peers got from Confirmed.
//
// Deprecated: A node compares its disks with its peers by itself.
func (t *Target) LostConfirmed(records []replica.SlotStamp) bool {
	return t.RestoreDisks().LostConfirmed(records)
}

// Restored declares that the disks may lack writes made under maps up to a version. Every slot is then compared in
// full with the other replicas, and the local records count only where no other replica is left. Call it before Run.
func (t *Target) Restored(ctx context.Context, upTo ais.MapVersion) error {
	return t.disks.Restored(ctx, upTo)
}
