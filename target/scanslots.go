package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// Bounds of ScanSlots.
const (
	firstPageItems = 256
	itemBytes      = 512 // what an item counts toward the size of a reply
)

// ScanSlots returns the first page of many slots, without records. The reply ends with the page that reaches
// neighbor.ScanBytes, or before one that fails.
func (t *Target) ScanSlots(ctx context.Context, _ ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error) {
	if len(q.Slots) == 0 || len(q.Slots) > neighbor.BulkScansMax {
		return nil, ais.Errorf(ais.Invalid, "request to scan %d slots: want 1 to %d", len(q.Slots), neighbor.BulkScansMax)
	}
	for _, of := range q.Slots {
		if of.Copies == 0 || of.Copies > ais.CopiesMax {
			return nil, ais.Errorf(ais.Invalid, "request has invalid copy count %d", of.Copies)
		}
	}
	if err := t.awaitMap(ctx, q.Map); err != nil {
		return nil, err
	}
	t.disks.Pin()
	defer t.disks.Unpin()
	out := &replica.ScannedSlots{}
	size := 0
	for _, of := range q.Slots {
		page, err := t.scanPage(&replica.Scan{Slot: of.Slot, Copies: of.Copies, Limit: firstPageItems})
		if err != nil && len(out.Pages) == 0 {
			return nil, err
		} else if err != nil {
			break
		}
		out.Pages = append(out.Pages, *page)
		size += len(page.Items) * itemBytes
		if size >= neighbor.ScanBytes {
			break
		}
	}
	return out, nil
}
