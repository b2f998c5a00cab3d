package target

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/diskset"
)

// marking gathers slots that have been backfilled, so that one record claims many.
type marking struct {
	t       *Target
	pass    *diskset.Backfill
	restart func() // ends a pass that can claim nothing any more

	mu    sync.Mutex
	since map[ais.Slot]ais.Stamp // of the home's: in which tenure it was filled
	above map[ais.Slot]int       // it was filled for the counts of copies above this
}

func (k *marking) add(ctx context.Context, slot ais.Slot, since ais.Stamp, above int) {
	k.mu.Lock()
	if k.above == nil {
		k.since, k.above = map[ais.Slot]ais.Stamp{}, map[ais.Slot]int{}
	}
	k.since[slot], k.above[slot] = since, above
	full := len(k.above) >= marksEvery
	k.mu.Unlock()
	if full {
		k.flush(ctx)
	}
}

// flush writes the claims. All records of the slots are durable.
func (k *marking) flush(ctx context.Context) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.above) == 0 {
		return
	}
	t := k.t
	t.untaken.marking.Add(1)
	defer t.untaken.marking.Add(-1)
	done, err := k.pass.Done(ctx, k.above)
	if err != nil {
		t.opt.Logger.Warn("cannot mark slots as in sync", "err", err)
	}
	if t.fills.done(len(done)); len(done) == 0 {
		k.restart()
	}
	classes := t.classes()
	slices.Sort(done)
	for _, slot := range done {
		t.advance(slot, classes, k.since[slot])
	}
	k.since, k.above = nil, nil
}
