package target

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// Bounds of ScanSlots.
const (
	firstPageItems = 256
	itemBytes      = 512 // what an item counts beside its payload
)

// ScanSlots returns the first page of many slots. It reads their records in disk order, and leaves out those written
// under the map of the request, which the caller has received as a replica. Only releases up to 0.3.0 ask for records.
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
	reads := map[*volume.Store]*bulkRead{}
	most, total := int64(max(1, min(cmp.Or(q.Bytes, neighbor.ScanBytes), neighbor.ScanBytes))), int64(0)
	for _, of := range q.Slots {
		page, err := t.scanPage(&replica.Scan{Slot: of.Slot, Copies: of.Copies, Limit: firstPageItems})
		if err != nil && len(out.Pages) == 0 {
			return nil, err
		} else if err != nil {
			break
		}
		n, size := 0, int64(0)
		for ; q.Bytes != 0 && n < len(page.Items) && size < most && ais.MapVersion(page.Items[n].Modified.MapVersion()) < q.Map; n++ {
			size += itemBytes + page.Items[n].Size
		}
		if st := t.disks.View(of.Slot, int(of.Copies)).LeadDisk(int(of.Copies)).Store(); st != nil {
			if reads[st] == nil {
				reads[st] = &bulkRead{}
			}
			page.Records = make([][]replica.Record, n)
			reads[st].add(page.Items[:n], page.Records)
		}
		out.Pages = append(out.Pages, *page)
		if total += size + int64(len(page.Items)-n)*itemBytes; total >= most {
			break
		}
	}
	version, now := t.cluster.Load().Version(), t.opt.Now()
	buffer := bufpool.Get(neighbor.ScanBytes + neighbor.ScanBytes/4)
	out.Release = func() { bufpool.Put(buffer) }
	room := buffer
	for st, r := range reads {
		var all [][][]byte
		all, room = st.ReadItems(disktime.With(ctx, disktime.Repair), r.items, room)
		for i, records := range all {
			for _, record := range records {
				*r.into[i] = append(*r.into[i], record)
			}
			if k := r.items[i].Kind; len(records) > 0 && (k == volume.ItemEntry || k == volume.ItemPart) {
				t.backfill.Sent(version, r.items[i].Size, now)
			}
		}
	}
	return out, nil
}

// bulkRead collects the items to read from one store, and where the records of each belong.
type bulkRead struct {
	items []volume.Item
	into  []*[]replica.Record
}

func (r *bulkRead) add(items []volume.Item, into [][]replica.Record) {
	for i := range items {
		r.items, r.into = append(r.items, items[i]), append(r.into, &into[i])
	}
}
