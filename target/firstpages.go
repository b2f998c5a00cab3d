package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/neighbor"
)

// slotScanner is implemented by Peers that can scan many slots in one call. *courier.Courier does.
type slotScanner interface {
	ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error)
}

// firstPages are the delayed replies to the first scans of one slot, without records.
type firstPages map[asked]*replica.Scanned

// take returns a page at most once, or nil.
func (p firstPages) take(source ais.NodeID, copies int) *replica.Scanned {
	key := asked{source, copies}
	defer delete(p, key)
	return p[key]
}

// firstPages lists many small slots with one call to each source. The slots that a reply has no room for are scanned
// one by one.
func (p *fillPass) firstPages(ctx context.Context, slots []ais.Slot) map[ais.Slot]firstPages {
	if p.t.scanner == nil {
		return nil
	}
	pages := map[ais.Slot]firstPages{}
	for source, scans := range p.firstScans(slots) {
		scans = scans[:min(len(scans), neighbor.BulkScansMax)]
		reply, err := neighbor.Ask(ctx, p.t.scanner.ScanSlots, source, &replica.ScanSlots{Map: p.m.Version(), Slots: scans})
		if err != nil || len(reply.Pages) > len(scans) {
			continue
		}
		for i, of := range scans[:len(reply.Pages)] {
			if pages[of.Slot] == nil {
				pages[of.Slot] = firstPages{}
			}
			reply.Pages[i].Records = nil // an older release sends one
			pages[of.Slot][asked{source, int(of.Copies)}] = &reply.Pages[i]
		}
	}
	return pages
}

// firstScans returns the scans with which fillSlot begins, by source. A home must not ask before it has taken a slot over.
func (p *fillPass) firstScans(slots []ais.Slot) map[ais.NodeID][]replica.SlotCopies {
	t := p.t
	counts := t.classes()
	scans := map[ais.NodeID][]replica.SlotCopies{}
	for _, slot := range slots {
		s := t.lockSlot(slot)
		tasks, _ := p.plan(s, counts, nil)
		mayAsk := s.home() != t.opt.Self || s.ready
		s.mu.Unlock()
		for _, task := range tasks {
			if source := task.From[0]; mayAsk && source != t.opt.Self {
				scans[source] = append(scans[source], replica.SlotCopies(task.Log))
			}
		}
	}
	return scans
}
