package backfill

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
)

// pendingPolls bounds how often a transfer waits RetrySoon for pending writes, so that a stuck one holds up no other slot.
const pendingPolls = 5

// catchUp fetches the writes that this replica has confirmed without storing them, and that the last scan may not have
// listed. A replica does that with the parts of an upload for which it holds an unacknowledged abort or completion. An
// earlier pass may have dropped that record, so nothing here tells whether there are any.
func (t *transfer) catchUp(ctx context.Context, inSync ais.NodeID) error {
	tail := *t
	if tail.after.Less(t.word.Stable) {
		tail.after = t.word.Stable
	}
	if err := tail.awaitPending(ctx, inSync); err != nil {
		return err
	}
	if err := tail.scan(ctx, inSync); err != nil {
		return err
	}
	if !tail.word.Whole {
		return ais.Errorf(ais.Unavailable, "node %s is no longer in sync", inSync)
	}
	return nil
}

// awaitPending returns when each write that is pending on a node now is stored here, or has ended, so that the node lists it.
// Only a part must be awaited to the end.
func (t *transfer) awaitPending(ctx context.Context, on ais.NodeID) error {
	awaited, err := t.pending(ctx, on)
	if err != nil {
		return err
	}
	for range pendingPolls {
		if err := t.listLocal(); err != nil {
			return err
		}
		for _, it := range t.have {
			awaited = slices.DeleteFunc(awaited, func(write ais.Stamp) bool { return write == it.Modified })
		}
		if len(awaited) == 0 {
			return nil
		}
		if err := flow.Sleep(ctx, RetrySoon); err != nil {
			return err
		}
		still, err := t.pending(ctx, on)
		if err != nil {
			return err
		}
		awaited = slices.DeleteFunc(awaited, func(write ais.Stamp) bool { return !slices.Contains(still, write) })
	}
	if len(awaited) == 0 {
		return nil
	}
	// A write can be stuck on a third node, and look missing here because it has another copy count or was replaced.
	mayBePart, err := t.holdsOpenUpload()
	if err != nil || !mayBePart {
		return err
	}
	return ais.Errorf(ais.Unavailable, "slot %d waits for a write that is pending on node %s", t.slot, on)
}

// holdsOpenUpload lists the whole slot.
func (t *transfer) holdsOpenUpload() (bool, error) {
	whole := *t
	whole.after = ais.Stamp{}
	if err := whole.listLocal(); err != nil {
		return false, err
	}
	for _, it := range whole.have {
		if it.Kind == volume.ItemUpload {
			return true, nil
		}
	}
	return false, nil
}

func (t *transfer) pending(ctx context.Context, on ais.NodeID) ([]ais.Stamp, error) {
	questions := neighbor.Questions{}
	questions.Add(on, t.copies, t.slot)
	word, ok := t.opt.Neighbors.Words(ctx, t.m, questions).Word(on, t.copies, t.slot)
	if !ok {
		return nil, ais.Errorf(ais.Unavailable, "node %s does not report the pending writes of slot %d", on, t.slot)
	}
	return word.Pending, nil
}
