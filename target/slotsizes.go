package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/tolerance"
)

// SlotSizes returns the replicated bytes of each slot on each disk in service.
func (t *Target) SlotSizes() (all []tolerance.SlotSize, err error) {
	for _, st := range t.disks.Stores() {
		sizes, err := t.slotSizesOf(st)
		if err != nil {
			return nil, err
		}
		all = append(all, sizes...)
	}
	return all, nil
}

// SlotBytes returns the replicated bytes of each slot that has any in one of the target's stores.
func (t *Target) SlotBytes(st *volume.Store) (map[ais.Slot]int64, error) {
	sizes, err := t.slotSizesOf(st)
	bytes := map[ais.Slot]int64{}
	for _, size := range sizes {
		bytes[ais.Slot(size.Slot)] += size.Bytes
	}
	return bytes, err
}

// slotSizesOf measures one store. The index does not say in which slots the erasure-coded bytes of a bucket are, so each
// slot is taken to have the same proportion of them.
func (t *Target) slotSizesOf(st *volume.Store) (sizes []tolerance.SlotSize, err error) {
	coded := map[ais.BucketID]int64{}
	for _, total := range st.CodedTotals() {
		coded[total.Bucket] += total.Live
	}
	sums := map[int][]int64{} // by copy count and slot
	var slots []tolerance.SlotSize
	for _, b := range t.opt.Buckets() {
		slots = slots[:0]
		total := int64(0)
		err := st.SlotBytes(b.ID, func(slot ais.Slot, bytes int64) {
			t.budget.Visit(t.life)
			slots = append(slots, tolerance.SlotSize{Slot: uint16(slot), Bytes: bytes})
			total += bytes
		})
		if err != nil {
			return nil, err
		}
		if total <= coded[b.ID] {
			continue
		}
		replicated := 1 - float64(coded[b.ID])/float64(total)
		copies := t.opt.Copies(b.ID)
		if sums[copies] == nil {
			sums[copies] = make([]int64, ais.Slots)
		}
		for _, x := range slots {
			sums[copies][x.Slot] += int64(float64(x.Bytes) * replicated)
		}
	}
	for copies, bySlot := range sums {
		for slot, bytes := range bySlot {
			if bytes > 0 {
				sizes = append(sizes, tolerance.SlotSize{Copies: copies, Slot: uint16(slot), Bytes: bytes})
			}
		}
	}
	return sizes, nil
}
