package backfill

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// firstPages are the delayed replies to the first scans of one slot, without records.
type firstPages map[pageKey]*replica.Scanned

type pageKey struct {
	source ais.NodeID
	copies int
}

// take returns a page at most once, or nil.
func (p firstPages) take(source ais.NodeID, copies int) *replica.Scanned {
	key := pageKey{source, copies}
	defer delete(p, key)
	return p[key]
}

// firstPages lists many small slots with one call to each source. The slots that a reply has no room for are scanned
// one by one.
func (p *Pass) firstPages(ctx context.Context, slots []ais.Slot) map[ais.Slot]firstPages {
	pages := map[ais.Slot]firstPages{}
	for source, scans := range p.firstScans(slots) {
		scans = scans[:min(len(scans), neighbor.BulkScansMax)]
		reply, err := neighbor.Ask(ctx, p.opt.Peers.ScanSlots, source, &replica.ScanSlots{Map: p.m.Version(), Slots: scans})
		if err != nil || len(reply.Pages) > len(scans) {
			continue
		}
		for i, of := range scans[:len(reply.Pages)] {
			if pages[of.Slot] == nil {
				pages[of.Slot] = firstPages{}
			}
			pages[of.Slot][pageKey{source, int(of.Copies)}] = &reply.Pages[i]
		}
	}
	return pages
}

// firstScans returns the scans with which CopySlot begins, by source. A home must not ask before it has taken a slot over.
func (p *Pass) firstScans(slots []ais.Slot) map[ais.NodeID][]replica.SlotCopies {
	counts := p.opt.Buckets.Counts()
	scans := map[ais.NodeID][]replica.SlotCopies{}
	for _, slot := range slots {
		work := order{p.opt, p.m}.workOf(slot, counts, nil)
		for _, task := range work.tasks {
			source := task.From[0]
			if !work.takingOver && source != p.opt.Self {
				scans[source] = append(scans[source], replica.SlotCopies(task.Log))
			}
		}
	}
	return scans
}
