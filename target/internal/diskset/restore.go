package diskset

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/target/restorecheck"
)

// Restored declares that some disks, or all, may lack writes made under maps up to a version. Their records become outdated.
func (s *Set) Restored(_ context.Context, upTo ais.MapVersion, only ...ais.MountpathID) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	moment := replica.MomentOf(s.views.current().m.Generation(), upTo)
	err := s.opt.Paths.Outdate(ais.MapVersion(moment), only...)
	for _, d := range s.Disks() {
		d.backfilled.Keep(nil)
		d.resilvered.Keep(nil)
	}
	s.views.rearrange()
	return err
}

// Rewound returns the disks that have gone back to before the target last reported that it is in sync. It precedes
// Start, so the layout does not change meanwhile.
func (s *Set) Rewound() []ais.MountpathID {
	inUse := s.opt.Buckets.InUse()
	var ids []ais.MountpathID
	for i, d := range s.views.current().live {
		rewound := func(slot ais.Slot) bool { return s.View(slot, 1).Rewound(i, inUse) }
		if slices.ContainsFunc(s.opt.Scope, rewound) {
			ids = append(ids, d.Path.ID)
		}
	}
	return ids
}

// Doubt withdraws the claims of all disks to maps of which they may have lost a write. It follows Start.
func (s *Set) Doubt(ctx context.Context, doubts []restorecheck.Doubt) error {
	bySlot := map[ais.Slot][]restorecheck.Doubt{}
	for _, doubt := range doubts {
		bySlot[doubt.Slot] = append(bySlot[doubt.Slot], doubt)
	}
	s.claims.writing.Lock()
	defer s.claims.writing.Unlock()
	st := s.views.current()
	s.lastDoubt.Store(new(time.Now()))
	e := s.claims.newEdit(st)
	for slot, ofSlot := range bySlot {
		v := st.view(slot)
		for disk := range v.Disks {
			claim := v.Disks[disk].Claim
			for _, doubt := range ofSlot {
				claim = claim.Doubted(claims.Only(int(doubt.Copies)), doubt.Map)
			}
			e.setClaim(v, disk, claim, slot)
		}
	}
	err := e.commit(ctx)
	for slot := range bySlot {
		s.opt.Slots.Interrupt(slot)
	}
	s.views.announce()
	return err
}

// pauseAfterDoubt returns once the last call of Doubt is restorecheck.DoubtPause ago.
func (s *Set) pauseAfterDoubt(ctx context.Context) {
	for ctx.Err() == nil {
		last := s.lastDoubt.Load()
		if last == nil {
			return
		}
		remaining := restorecheck.DoubtPause - time.Since(*last)
		if remaining <= 0 {
			return
		}
		_ = flow.Sleep(ctx, remaining)
	}
}

// lostEnds reports whether a store that was just opened is shorter than its disk remembers it.
func (d *Disk) lostEnds(store *volume.Store) bool {
	return restorecheck.Mountpath{ID: d.Path.ID, FS: d.Path.FS, Dir: d.Path.Data(), Store: store}.LostEnds()
}
