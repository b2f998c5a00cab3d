package backfill

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/claims"
)

// CopySlot fetches all that this target lacks of a slot, for the copy counts above the one that it returns. The others
// wait for an absent node or disk. pages may be nil.
func (p *Pass) CopySlot(ctx context.Context, slot ais.Slot, pages firstPages) (above int, err error) {
	counts := p.opt.Buckets.Counts()
	state, view := p.opt.Slots.At(slot).Inspect(1)
	above = view.Unfilled(countSet(counts))
	if state.Map != p.m {
		return 0, ais.Errorf(ais.StaleMap, "a newer cluster map exists")
	}
	counts = slices.DeleteFunc(counts, func(copies int) bool { return copies <= max(state.Rank, above) })
	for _, copies := range counts { // all local copying comes first, because a home backfills several counts at once
		if err := p.opt.Disks.Level(ctx, slot, copies); err != nil {
			return above, err
		}
	}
	return above, p.copyFromPeers(ctx, slot, counts, pages)
}

// copyFromPeers continues after a failure, so that buckets with other copy counts are still replicated.
func (p *Pass) copyFromPeers(ctx context.Context, slot ais.Slot, counts []int, pages firstPages) (failed error) {
	covered := claims.None
	for _, copies := range counts {
		t := p.newTransfer(slot, copies, pages)
		switch {
		case p.opt.Disks.InSync(slot, copies) || covered.Has(copies):
		case len(p.opt.Buckets.Mixed(copies)) == 1 && comparison{p.opt, p.m}.needsNoSource(slot, copies):
		case t.st.Home() == p.opt.Self:
			home := homeCopy{opt: p.opt, slot: slot}
			for _, mixed := range p.opt.Buckets.Mixed(copies) {
				home.transfers = append(home.transfers, p.newTransfer(slot, mixed, pages))
				covered = covered.Union(claims.Only(mixed))
			}
			failed = cmp.Or(failed, home.run(ctx))
		default:
			failed = cmp.Or(failed, t.fromHome(ctx))
		}
	}
	return failed
}

func (p *Pass) newTransfer(slot ais.Slot, copies int, pages firstPages) *transfer {
	tenure, st, disks := p.opt.Slots.At(slot).Destination(copies)
	return &transfer{
		opt: p.opt, progress: p.progress, m: p.m, slot: slot, copies: copies,
		tenure: tenure, st: st, disks: disks, pages: pages,
	}
}
