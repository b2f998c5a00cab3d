package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/stripe"
)

// A store needs a set while it holds it, or has a row of one of its shards. A hold ends only after the row is committed,
// and a row is deleted only after the last reader has left, so there is no gap between them.

// setHolds counts the calls that are about to refer to each set.
type setHolds struct {
	mu   sync.Mutex
	sets map[ais.SetID]int
}

func (h *setHolds) add(set ais.SetID, n int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.sets == nil {
		h.sets = map[ais.SetID]int{}
	}
	h.sets[set] += n
	if h.sets[set] == 0 {
		delete(h.sets, set)
	}
}

// with says which sets are held, and returns the index as it is at the same moment.
func (h *setHolds) with(db kv.DB, sets []ais.SetID) (held []bool, snap kv.Reader) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, set := range sets {
		held = append(held, h.sets[set] > 0)
	}
	return held, db.NewSnapshot()
}

// Refers says of each set whether this store needs it, or is about to. A store that cannot read its index needs all.
func (s *Store) Refers(sets []ais.SetID) []bool {
	needed, err := unlessAbandoned(s, func() ([]bool, error) {
		needed, snap := s.holds.with(s.db, sets)
		var err error
		for i := 0; i < len(sets) && err == nil; i++ {
			if !needed[i] {
				needed[i], err = s.hasRowOf(snap, sets[i])
			}
		}
		return needed, s.readError(errors.Join(err, s.indexError(snap.Close())))
	})
	if err != nil {
		return slices.Repeat([]bool{true}, len(sets))
	}
	return needed
}

func (s *Store) hasRowOf(r kv.Reader, set ais.SetID) (bool, error) {
	for _, v := range stripe.Volumes(set) {
		if !v.Coded() {
			continue
		}
		row, err := s.shardAt(r, v)
		if err != nil || row.Exists {
			return row.Exists, err
		}
	}
	return false, nil
}

// hold notes that a set is about to be needed, and makes sure that it is there. release must follow in any case.
func (s *Store) hold(ctx context.Context, set ais.SetID) (release func(), err error) {
	s.holds.add(set, +1)
	release = func() { s.holds.add(set, -1) }
	known, err := s.hasRowOf(s.db, set) // after the note: a row that is there now has kept the set until then
	if err != nil || known {
		return release, s.readError(err)
	}
	return release, s.opt.Shards.Hold(ctx, set)
}

// acquire pins the volume or data shard of a place for reading, until file.release. It returns nil if the index knows a
// newer place, or the volume is missing.
//
// It reads no row, so it may pin a shard that was released since the caller looked the place up. A shard never changes, so
// such a read is right or fails, and file.orMoved then has the caller look again.
func (s *Store) acquire(p place) *file {
	if !p.Volume.Coded() {
		f := s.file(p.Volume)
		if f == nil || !f.acquireAt(p.Off) {
			return nil
		}
		return f
	}
	if !s.shards.pin(p.Volume) {
		return nil
	}
	f := s.codedFile(p.Volume)
	f.pinnedIn = s
	return f
}

// orMoved adds errMoved to the error of a read from a pinned shard that the index no longer points into.
func (f *file) orMoved(err error) error {
	s := f.pinnedIn
	if err == nil || s == nil {
		return err
	}
	row, indexErr := s.shardAt(s.db, f.id)
	if indexErr != nil || row.Count > 0 {
		return err
	}
	return fmt.Errorf("%w: %w", err, errMoved)
}
