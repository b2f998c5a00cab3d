package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/volume"
)

// bulkCopy copies many small slots between the disks of this target in one step: it reads their records in disk order,
// and stores them with one sync. It decides nothing: bringOver follows for each slot, and copies what is missing.
type bulkCopy struct {
	items map[storePair][]volume.Item
	bytes int // of all slots that were added, also those that are left to bringOver
}

type storePair struct{ from, to *volume.Store }

// add includes what the new places of a slot lack, if they have nothing yet and it has at most so many bytes.
func (c *bulkCopy) add(x *shift, most int) {
	from := x.from[0].store.Load()
	if x.back || from == nil {
		c.bytes += most
		return
	}
	for _, l := range x.lacks {
		to := l.to.store.Load()
		if to == nil || to.SlotDigest(x.slot, uint8(l.class)).Count > 0 {
			continue
		}
		if from.SlotDigest(x.slot, uint8(l.class)).Count > copyItems {
			c.bytes += most
			continue
		}
		items, _, err := from.Log(x.slot, uint8(l.class), ais.Stamp{}, copyItems)
		size := int64(0)
		for i := range items {
			size += stepItemBytes + items[i].Size
		}
		if c.bytes += int(min(size, int64(most))); err != nil || size > int64(most) {
			continue
		}
		if c.items == nil {
			c.items = map[storePair][]volume.Item{}
		}
		pair := storePair{from, to}
		c.items[pair] = append(c.items[pair], items...)
	}
}

// run copies the records. It ignores errors, which bringOver meets again and reports.
func (c *bulkCopy) run(ctx context.Context, t *Target) {
	buffer := t.stepBuffers.get()
	defer t.stepBuffers.put(buffer)
	for pair, items := range c.items {
		all, _ := pair.from.ReadItems(ctx, items, buffer[:])
		k := diskCopy{t: t, storePair: pair, anew: true}
		for i, records := range all {
			if k.add(ctx, &items[i], records) != nil {
				break
			}
		}
		_ = k.wait(ctx)
	}
}

// diskCopy stores records of one mountpath on another. wait must follow add.
type diskCopy struct {
	storePair
	t      *Target
	anew   bool // the destination had nothing of the slots
	stores adoptions
	packed references
	gained gain
	held   int // bytes of records since the last wait
}

// add begins to store the records of an item, after the extents that they refer to.
func (k *diskCopy) add(ctx context.Context, it *volume.Item, records [][]byte) error {
	switch {
	case len(records) == 0:
		return nil // something newer has taken its place
	case volume.IsReference(records[0]):
		if k.packed == nil {
			k.packed = references{}
		}
		k.packed.add(k.to, it.Copies, records)
	default:
		missing, err := missingWrites(k.to, records)
		if err != nil {
			return err
		}
		err = bringWrites(ctx, k.to, missing, true, func(w ais.WriteID, seq uint32) ([]byte, error) {
			if err := stepperOf(ctx).next(ctx); err != nil {
				return nil, err
			}
			return k.from.ReadExtent(ctx, w, seq, true)
		})
		if err != nil {
			return err
		}
		k.stores.start(k.to, records, volume.AdoptOptions{Cold: true, Copies: it.Copies, New: k.anew})
	}
	for _, r := range records {
		k.held += len(r)
	}
	if it.Kind == volume.ItemEntry || it.Kind == volume.ItemPart {
		k.gained.objects, k.gained.bytes = k.gained.objects+1, k.gained.bytes+it.Size
	}
	return nil
}

// wait returns when all records are durable, or have failed.
func (k *diskCopy) wait(ctx context.Context) error {
	k.stores.fail(k.packed.take(ctx))
	err := k.stores.wait()
	if err == nil {
		k.t.resilver.copied(k.gained.objects, k.gained.bytes)
	}
	k.packed, k.gained, k.held = nil, gain{}, 0
	return err
}
