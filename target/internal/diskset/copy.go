package diskset

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/volume"
)

// stepBytes bounds the records that a copier has in memory.
const stepBytes = 1 << 20

// copier copies records between two disks of the target. It changes no claim.
type copier struct{ from, to *volume.Store }

// copySlot durably copies the records after a stamp that the destination lacks.
func (c copier) copySlot(ctx context.Context, slot ais.Slot, copies int, after ais.Stamp) (Gain, error) {
	if Alike(c.from, c.to, slot, copies) {
		return Gain{}, nil
	}
	missing, err := c.missing(slot, copies, after)
	var in Intake
	for len(missing) > 0 && err == nil {
		added, readErr := c.addStep(ctx, &in, missing)
		writeErr := in.Wait(ctx)
		err = cmp.Or(readErr, writeErr)
		missing = missing[added:]
	}
	return in.Gained(), err
}

// missing returns the source's items after a stamp for which the destination has nothing as new.
func (c copier) missing(slot ais.Slot, copies int, after ais.Stamp) ([]volume.Item, error) {
	onlyDestination, err := itemsWithout(c.to, c.from, slot, copies, after)
	if err != nil {
		return nil, err
	}
	destination := newestOf(onlyDestination)
	onlySource, err := itemsWithout(c.from, c.to, slot, copies, after)
	return slices.DeleteFunc(onlySource, func(it volume.Item) bool { return !destination.lacks(&it) }), err
}

// addStep adds the first items, which then share their syncs.
func (c copier) addStep(ctx context.Context, in *Intake, items []volume.Item) (added int, err error) {
	readExtent := func(w ais.WriteID, sequence uint32) ([]byte, error) { return c.from.ReadExtent(ctx, w, sequence, true) }
	limitBytes := in.Gained().RecordBytes + stepBytes
	for added < min(len(items), pageItems) && in.Gained().RecordBytes < limitBytes {
		it := &items[added]
		records, err := c.from.ReadItem(ctx, *it, true)
		if err != nil {
			return added, err
		}
		in.Count(it, records)
		if !in.Add(ctx, c.to, it.Copies, records, IntakeMode{Cold: true}, readExtent) {
			break // Wait returns the error
		}
		added++
	}
	return added, nil
}
