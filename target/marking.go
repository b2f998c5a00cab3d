package target

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/diskset"
)

// marksEvery is how many backfilled slots end together: that takes one question to each replica, and one sync.
const marksEvery = 256

// marking ends the backfill of slots under one map.
type marking struct {
	t       *Target
	m       *cmap.Map
	pass    *diskset.Backfill
	restart func() // ends a pass that can claim nothing any more

	mu     sync.Mutex
	filled map[ais.Slot]int // for the counts of copies above a number
}

func (k *marking) add(slot ais.Slot, above int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.filled[slot] = above
}

// flush reconciles the slots with their other replicas and claims them, if there are at least so many. It returns those
// that could not be reconciled.
func (k *marking) flush(ctx context.Context, least int) []ais.Slot {
	k.mu.Lock()
	filled := k.filled
	if len(filled) < least {
		k.mu.Unlock()
		return nil
	}
	k.filled = map[ais.Slot]int{}
	k.mu.Unlock()
	since := k.t.alike(ctx, k.m, filled)
	left := slices.DeleteFunc(slices.Collect(maps.Keys(filled)), func(slot ais.Slot) bool { _, ok := since[slot]; return ok })
	for _, slot := range left {
		delete(filled, slot)
	}
	k.claim(ctx, filled, since)
	return left
}

// claim records that slots are in sync. since has the tenure in which a home has reconciled each.
func (k *marking) claim(ctx context.Context, filled map[ais.Slot]int, since map[ais.Slot]ais.Stamp) {
	t := k.t
	t.untaken.marking.Add(1)
	defer t.untaken.marking.Add(-1)
	done, err := k.pass.Done(ctx, filled)
	if err != nil {
		t.opt.Logger.Warn("cannot mark slots as in sync", "err", err)
	}
	if t.fills.done(len(done)); len(done) == 0 && len(filled) > 0 {
		k.restart()
	}
	classes := t.classes()
	for _, slot := range slices.Sorted(slices.Values(done)) {
		t.advance(slot, classes, since[slot])
	}
}
