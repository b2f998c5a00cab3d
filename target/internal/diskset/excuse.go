package diskset

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/volume"
)

// excusePatience bounds the wait for Set.writing, whose holder may be waiting for the caller's work in the slot.
const excusePatience = time.Second

// Excuse reports whether a disk may go without uncommitted records of an in-sync home. It may if it is not in sync and
// has no room for them. It then durably stops claiming their maps and m, under which they were offered, as if it had lost
// them. So it is never the witness that says that they do not exist. All disks must get the same m: their claims add up.
func (s *Set) Excuse(ctx context.Context, d *Disk, m *cmap.Map, slot ais.Slot, copies int, records [][]byte) (bool, error) {
	lags := func(v *View) bool {
		i := v.index(d)
		return i >= 0 && v.Disks[i].Readable && !v.Roles[i].InSync.Has(copies)
	}
	st, err := d.Serving()
	if err != nil || !lags(s.View(slot, copies)) {
		return false, err
	}
	if fits, err := volume.Fits(st, records); fits || err != nil {
		return false, err
	}
	stamps, err := volume.Decline(st, records)
	if err != nil {
		return false, err
	}
	select {
	case s.writing <- struct{}{}:
		defer s.writing.Unlock()
	case <-time.After(excusePatience):
		return false, ais.Errorf(ais.Unavailable, "the claims of slot %d are being changed", slot)
	}
	e, slots := s.edit(s.state()), &ais.SlotSet{}
	v := e.state.view(slot)
	if !lags(v) {
		return false, nil
	}
	counts := holding.All &^ holding.Above(copies) // a bucket that is converted is read with the lower count
	claim := v.Disks[v.index(d)].Claim.Doubted(counts, replica.MomentOf(m.Generation(), m.Version()))
	for _, stamp := range stamps {
		claim = claim.Doubted(counts, momentOf(stamp))
	}
	e.do(v, v.index(d), holding.Effect{After: claim}, slot)
	slots.Add(slot)
	s.void(slots) // even if the claim stays: a backfill may have scanned the home before the records were there
	return true, e.commit(ctx)
}
