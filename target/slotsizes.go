package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/tolerance"
	"github.com/ais/ais/volume"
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

// slotSizesOf measures one store. The index does not say in which slots the erasure-coded bytes of a bucket are, so each
// slot is taken to have the same proportion of them.
func (t *Target) slotSizesOf(st *volume.Store) (sizes []tolerance.SlotSize, err error) {
	coded := map[ais.BucketID]int64{}
	for _, ref := range st.ShardRefs() {
		coded[ref.Bucket] += ref.Live
	}
	sums := map[tolerance.SlotSize]int64{}
	for _, b := range t.opt.Buckets() {
		slots, err := st.SlotBytes(b.ID)
		if err != nil {
			return nil, err
		}
		total := int64(0)
		for _, bytes := range slots {
			total += bytes
		}
		if total <= coded[b.ID] {
			continue
		}
		replicated := 1 - float64(coded[b.ID])/float64(total)
		copies := t.opt.Copies(b.ID)
		for slot, bytes := range slots {
			sums[tolerance.SlotSize{Copies: copies, Slot: uint16(slot)}] += int64(float64(bytes) * replicated)
		}
	}
	for size, bytes := range sums {
		size.Bytes = bytes
		sizes = append(sizes, size)
	}
	return sizes, nil
}
