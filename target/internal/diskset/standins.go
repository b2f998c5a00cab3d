package diskset

import (
	"context"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/claims"
)

// standIns fills the disks that stand in for an absent node, if they have missed a record of its absence.
type standIns struct {
	opt    *Options
	views  *views
	claims *claimWriter

	due atomic.Bool // such a disk may lack records
}

// schedule makes the next fillIfDue run. It does not wake the background work.
func (s *standIns) schedule() { s.due.Store(true) }

// fillIfDue fills the stand-ins of every copy count for which too few nodes are alive. After an error it stays due.
func (s *standIns) fillIfDue(ctx context.Context, st *state) error {
	due := s.due.Swap(false)
	if !due {
		return nil
	}
	var failure error
	alive := st.m.FewestAlive(st.m.Version())
	for copies := st.most; copies > alive; copies-- {
		if !s.opt.Buckets.InUse().Has(copies) {
			continue
		}
		if err := s.fill(ctx, copies); err != nil {
			s.schedule()
			failure = err
		}
	}
	return failure
}

func (s *standIns) fill(ctx context.Context, copies int) error {
	var filled []extension
	for _, slot := range s.opt.Scope {
		if len(s.views.of(slot, copies).routes[copies].writers) < 2 {
			continue
		}
		t := s.views.token(slot)
		if !t.view.state.allServing() {
			return ais.Errorf(ais.Unavailable, "a mountpath is out of service")
		}
		if !t.view.standInMissedRecord(slot, copies) {
			continue
		}
		if err := t.view.copyToStandIns(ctx, slot, copies); err != nil {
			return err
		}
		filled = append(filled, extension{slot: slot, token: t, work: standInsFilled{copies: copies}})
	}
	extended, err := s.claims.extend(ctx, filled)
	if err == nil && len(extended) < len(filled) {
		return ais.Errorf(ais.Unavailable, "the mountpaths have changed")
	}
	return err
}

// standInMissedRecord reports whether the lead has a record of the time that some stand-in does not claim.
func (v *View) standInMissedRecord(slot ais.Slot, copies int) bool {
	lead := v.store(v.Lead(copies))
	for i, d := range v.Disks {
		since := v.Behind(i, copies)
		if since == 0 {
			continue
		}
		oldest, _, _ := lead.Log(slot, uint8(copies), firstStamp(since), 1)
		if len(oldest) > 0 && !d.Claim.OpenSince(momentOf(oldest[0].Modified)).Has(copies) {
			return true
		}
	}
	return false
}

// copyToStandIns copies a slot from the lead to each stand-in that is behind.
func (v *View) copyToStandIns(ctx context.Context, slot ais.Slot, copies int) error {
	for i := range v.Disks {
		if v.Behind(i, copies) == 0 {
			continue
		}
		if _, err := v.copier(v.Lead(copies), i).copySlot(ctx, slot, copies, ais.Stamp{}); err != nil {
			return err
		}
	}
	return nil
}

// standInsFilled is the work of copyToStandIns.
type standInsFilled struct{ copies int }

func (f standInsFilled) claim(v *View, disk int) claims.Claim {
	own := v.Disks[disk].Claim
	if v.Behind(disk, f.copies) == 0 {
		return own
	}
	lead := v.Disks[v.Lead(f.copies)].Claim
	return own.Copied(lead, claims.Only(f.copies))
}
