package diskset

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
)

// stepBytes bounds the records that a copier has in memory.
const stepBytes = 1 << 20

// copier copies records between two disks of the target. It changes no claim.
type copier struct {
	from, to *volume.Store
	budget   *pacing.Budget // nil if writes may wait for the copy
	slots    Slots          // set in a backfill, whose destination may be serving clients
}

// within returns a copier that draws on a budget.
func (c copier) within(budget *pacing.Budget) copier {
	c.budget = budget
	return c
}

// draw follows a step of the copy.
func (c copier) draw(ctx context.Context, step pacing.Step) error {
	if c.budget == nil {
		return nil
	}
	c.budget.Spend(step.Bytes)
	c.budget.Rest(ctx, step)
	return c.budget.Wait(ctx)
}

// copySlot durably copies the records after a stamp that the destination lacks.
func (c copier) copySlot(ctx context.Context, slot ais.Slot, copies int, after ais.Stamp) (Gain, error) {
	if Alike(c.from, c.to, slot, copies) {
		return Gain{}, nil
	}
	missing, err := c.missing(slot, copies, after)
	if err != nil {
		return Gain{}, err
	}
	if err := c.awaitWrites(ctx, slot, missing); err != nil {
		return Gain{}, err
	}
	// An uncommitted record that closes an upload must not be stored unless its COMMIT is.
	watermark := c.from.Stable(slot, uint8(copies))
	var others, closings []volume.Item
	for _, it := range missing {
		if it.Kind == volume.ItemClosed && watermark.Less(it.Modified) {
			closings = append(closings, it)
		} else {
			others = append(others, it)
		}
	}
	var in Intake
	err = c.copyItems(ctx, &in, others)
	if isDamage(err) {
		err = cmp.Or(CopyEach(ctx, others, func(one []volume.Item) error { return c.copyItems(ctx, new(Intake), one) }), err)
	}
	if err == nil {
		err = c.copyItems(ctx, &in, closings)
	}
	if err == nil {
		err = c.awaitWrites(ctx, slot, missing)
	}
	return in.Gained(), err
}

func (c copier) awaitWrites(ctx context.Context, slot ais.Slot, items []volume.Item) error {
	if c.slots == nil {
		return nil
	}
	return c.slots.AwaitWrites(ctx, slot, items)
}

// copyItems durably copies items, up to the first step that fails.
func (c copier) copyItems(ctx context.Context, in *Intake, items []volume.Item) (err error) {
	for len(items) > 0 && err == nil {
		began := time.Now()
		before := in.Gained().RecordBytes
		added, readErr := c.addStep(ctx, in, items)
		writeErr := in.Wait(ctx)
		waitErr := c.draw(ctx, pacing.Step{Began: began, Bytes: in.Gained().RecordBytes - before, Items: added})
		err = cmp.Or(readErr, writeErr, waitErr)
		items = items[added:]
	}
	return err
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
	readExtent := func(w ais.WriteID, sequence uint32) ([]byte, error) {
		began := time.Now()
		extent, err := c.from.ReadExtent(ctx, w, sequence, true)
		if err != nil {
			return nil, err
		}
		return extent, c.draw(ctx, pacing.Step{Began: began, Bytes: int64(len(extent))})
	}
	limitBytes := in.Gained().RecordBytes + stepBytes
	for added < min(len(items), pageItems) && in.Gained().RecordBytes < limitBytes {
		it := &items[added]
		records, err := c.from.ReadItem(ctx, *it, true)
		if err != nil {
			return added, err
		}
		in.Count(c.from, it, records)
		if !in.Add(ctx, c.to, it.Copies, records, IntakeMode{Cold: true}, readExtent) {
			break // Wait returns the error
		}
		added++
	}
	return added, nil
}
