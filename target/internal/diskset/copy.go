package diskset

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/target/internal/pace"
	"github.com/ais/ais/volume"
)

// copier copies records between two disks of the target. It changes no claim.
type copier struct{ from, to *volume.Store }

// copySlot durably copies the records after a stamp that the destination lacks.
func (c copier) copySlot(ctx context.Context, slot ais.Slot, copies int, after ais.Stamp) (Gain, error) {
	if Alike(c.from, c.to, slot, copies) {
		return Gain{}, nil
	}
	present, err := Items(c.to, slot, copies, after)
	if err != nil {
		return Gain{}, err
	}
	destination := newestOf(present)
	mode := IntakeMode{Cold: true, New: after.IsZero() && len(present) == 0}
	var in Intake
	err = eachPage(c.from, slot, copies, after, func(page []volume.Item) error {
		missing := slices.DeleteFunc(page, func(it volume.Item) bool { return !destination.lacks(&it) })
		for len(missing) > 0 {
			added, readErr := c.addStep(ctx, &in, missing, mode)
			writeErr := in.Wait(ctx)
			if err := cmp.Or(readErr, writeErr); err != nil {
				return err
			}
			missing = missing[added:]
		}
		return nil
	})
	return in.Gained(), err
}

// addStep waits for the throttle, and adds as many of the first items as one of its steps allows.
func (c copier) addStep(ctx context.Context, in *Intake, items []volume.Item, mode IntakeMode) (added int, err error) {
	worker := pace.Of(ctx)
	if err := worker.Next(ctx); err != nil {
		return 0, err
	}
	budgetBytes := worker.StepBytes()
	for added < len(items) && budgetBytes > 0 {
		it := &items[added]
		records, err := c.from.ReadItem(ctx, *it, true)
		if err != nil {
			return added, err
		}
		if !c.add(ctx, in, it, records, mode) {
			break // Wait returns the error
		}
		budgetBytes -= pace.ItemBytes + int(min(it.Size, pace.BytesIdle))
		added++
	}
	return added, nil
}

// copyBatch reads items in disk order, and stores them with one sync in a destination that has none of them. It leaves
// out those that it cannot read.
func (c copier) copyBatch(ctx context.Context, items []volume.Item) (Gain, error) {
	buffer := bufpool.Get(pace.BytesRoom)
	records, _ := c.from.ReadItems(ctx, items, buffer)
	var in Intake
	for i := range records {
		if !c.add(ctx, &in, &items[i], records[i], IntakeMode{Cold: true, New: true}) {
			break
		}
	}
	err := in.Wait(ctx)
	if err == nil { // a disk that hangs may still be writing the records
		bufpool.Put(buffer)
	}
	return in.Gained(), err
}

// add is Intake.Add for an item of the source.
func (c copier) add(ctx context.Context, in *Intake, it *volume.Item, records [][]byte, mode IntakeMode) bool {
	readExtent := func(w ais.WriteID, sequence uint32) ([]byte, error) {
		if err := pace.Of(ctx).Next(ctx); err != nil {
			return nil, err
		}
		return c.from.ReadExtent(ctx, w, sequence, true)
	}
	in.Count(it, records)
	return in.Add(ctx, c.to, it.Copies, records, mode, readExtent)
}
