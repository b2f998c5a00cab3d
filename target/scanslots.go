package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/pace"
	"github.com/ais/ais/volume"
)

// firstPageItems bounds a page of ScanSlots.
const firstPageItems = 256

// ScanSlots returns the first page of many slots. It reads their records in disk order, and leaves out those written
// under the map of the request, which the caller has received as a replica.
func (t *Target) ScanSlots(ctx context.Context, _ ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error) {
	if len(q.Slots) == 0 || len(q.Slots) > bulkSlotsMax*ais.CopiesMax {
		return nil, ais.Errorf(ais.Invalid, "request to scan %d slots: want 1 to %d", len(q.Slots), bulkSlotsMax*ais.CopiesMax)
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
	out := &replica.ScannedSlots{Busy: t.clientsServed()}
	reads := map[*volume.Store]*bulkRead{}
	most, total := int64(max(1, min(q.Bytes, scanBytes))), int64(0)
	for _, of := range q.Slots {
		page, err := t.scanPage(&replica.Scan{Slot: of.Slot, Copies: of.Copies, Limit: firstPageItems})
		if err != nil && len(out.Pages) == 0 {
			return nil, err
		} else if err != nil {
			break
		}
		n, size := 0, int64(0)
		for ; n < len(page.Items) && size < most && ais.MapVersion(page.Items[n].Modified.MapVersion()) < q.Map; n++ {
			size += pace.ItemBytes + page.Items[n].Size
		}
		if st := t.disks.View(of.Slot, int(of.Copies)).LeadDisk(int(of.Copies)).Store(); st != nil {
			if reads[st] == nil {
				reads[st] = &bulkRead{}
			}
			page.Records = make([][]replica.Record, n)
			reads[st].add(page.Items[:n], page.Records)
		}
		out.Pages = append(out.Pages, *page)
		if total += size + int64(len(page.Items)-n)*pace.ItemBytes; total >= most {
			break
		}
	}
	version, now := t.cluster.Load().Version(), t.opt.Now()
	buffer := bufpool.Get(pace.BytesRoom)
	out.Release = func() { bufpool.Put(buffer) }
	room := buffer
	for st, r := range reads {
		var all [][][]byte
		all, room = st.ReadItems(ctx, r.items, room)
		for i, records := range all {
			for _, record := range records {
				*r.into[i] = append(*r.into[i], record)
			}
			if k := r.items[i].Kind; len(records) > 0 && (k == volume.ItemEntry || k == volume.ItemPart) {
				t.fills.sent(version, r.items[i].Size, now)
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

func (r *bulkRead) add(items []replica.Item, into [][]replica.Record) {
	for i := range items {
		r.items, r.into = append(r.items, volumeItem(&items[i])), append(r.into, &into[i])
	}
}
