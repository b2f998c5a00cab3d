package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/target/restorecheck"
)

// RestoreDisks returns the view of a target with which its node detects a restore from a snapshot.
func (t *Target) RestoreDisks() *restorecheck.Disks {
	v := restoreView{t}
	return &restorecheck.Disks{Self: t.opt.Self, Slots: t.scope, Placement: v, Storage: v, Claims: v}
}

// restoreView implements the interfaces of restorecheck.Disks.
type restoreView struct{ t *Target }

func (v restoreView) Map() *cmap.Map { return v.t.Map() }
func (v restoreView) Counts() []int  { return v.t.classes() }

func (v restoreView) Kept(b ais.BucketID, stamped ais.MapVersion) bool {
	history := v.t.opt.Histories()[b]
	converted := history != nil && stamped < history.Last().Since
	if known := v.t.newest(&ais.Bucket{ID: b}); known.Undo() > 0 { // it keeps its records after its removal
		return !converted
	}
	return v.t.opt.BucketOpen(b) == nil && !converted
}

func (v restoreView) Epoch() ais.Epoch { return v.t.clock.Epoch() }
func (v restoreView) Flush()           { v.t.tellStables(v.t.slots.Watermarks.Due()) }

func (v restoreView) Mountpaths() (all []restorecheck.Mountpath) {
	for d, st := range v.t.disks.Serving() {
		all = append(all, restorecheck.Mountpath{ID: d.Path.ID, FS: d.Path.FS, Dir: d.Path.Data(), Store: st})
	}
	return all
}

func (v restoreView) Stores(slot ais.Slot, copies int) ([]restorecheck.Store, error) {
	view := v.t.disks.View(slot, copies)
	lead, err := view.LeadDisk(copies).Serving()
	if err != nil {
		return nil, err
	}
	stores := []restorecheck.Store{lead}
	if view.InSync.Has(copies) {
		return stores, nil
	}
	for _, st := range view.Readers(copies) {
		if st != lead {
			stores = append(stores, st)
		}
	}
	return stores, nil
}

func (v restoreView) Word(slot ais.Slot, copies int) replica.Word {
	w, view := v.t.word(slot, copies)
	standing := v.t.standingOf(v.t.Map(), slot, copies)
	w.Groups = neighbor.OwnWords(view, standing, v.t.opt.Self)[:len(standing.Chain)] // without a waiver
	return w
}

func (v restoreView) Intact(slot ais.Slot, copies int) bool {
	if !v.t.disks.View(slot, copies).WasComplete(copies) {
		return false
	}
	a := v.t.opt.Disks.Arrangement()
	failing := func(p *mountpath.Path) bool { return a.StateOf(p).Readable() && p.Err() != nil }
	return len(a.Missed) == 0 && len(a.Forgotten) == 0 && !slices.ContainsFunc(a.Paths, failing)
}

func (v restoreView) Rewound() []ais.MountpathID { return v.t.disks.Rewound() }

func (v restoreView) Outdate(ctx context.Context, upTo ais.MapVersion, only ...ais.MountpathID) error {
	return v.t.disks.Restored(ctx, upTo, only...)
}

func (v restoreView) Doubt(ctx context.Context, doubts []restorecheck.Doubt) error {
	for {
		changed := v.t.Changed()
		if v.t.begun.Load() {
			return v.t.disks.Doubt(ctx, doubts)
		}
		if !flow.Wait(ctx, changed) {
			return ctx.Err()
		}
	}
}
