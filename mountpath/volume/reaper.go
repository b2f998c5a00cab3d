package volume

import (
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// runReaper is the reaper's goroutine: it takes the extents of dead entries out of the index, a few at
// a time, once nobody reads them.
func (s *Store) runReaper(ctx context.Context) {
	for {
		if err := s.reap(ctx); err != nil && ctx.Err() == nil && s.broken() == nil {
			s.opt.Logger.Error("cannot remove dead extents", "mountpath", s.opt.Mountpath, "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-flow.Tick(vacuumTick):
		case <-s.reaperWake:
		}
	}
}

// reapAtOnce is how many extents one batch takes out.
const reapAtOnce = 2048

func (s *Store) reap(ctx context.Context) error {
	if err := s.broken(); err != nil {
		return err
	}
	type dead struct{ write, first ais.WriteID }
	var todo []dead
	err := s.forRange([]byte{spaceTrash}, []byte{spaceTrash + 1}, func(k, v []byte) error {
		var d dead
		copy(d.write[:], k[1:])
		copy(d.first[:], v)
		todo = append(todo, d)
		return nil
	})
	if err != nil {
		return s.readError(err)
	}
	for _, d := range todo {
		if err := s.reapUnlessRead(ctx, d.write, d.first); err != nil {
			return err
		}
	}
	return nil
}

// reapUnlessRead removes the extents of a dead write. Readers pin first, the first write of their object.
func (s *Store) reapUnlessRead(ctx context.Context, w, first ais.WriteID) error {
	for more := true; more && ctx.Err() == nil && !s.pins.held(first); {
		err := s.commitFunc(func(b *batch) error {
			var err error
			more, err = b.reapWrite(w, first)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// reapWrite takes up to reapAtOnce extents of a dead write out of the index.
func (b *batch) reapWrite(w, first ais.WriteID) (more bool, err error) {
	if b.s.pins.held(first) {
		return false, nil
	}
	if ok, err := b.s.isKey(b.r, writeKey(nil, spaceTrash, w)); err != nil || !ok {
		return false, err // it is wanted again
	}
	lower := writeKey(nil, spaceExtent, w)
	n := 0
	enough := errors.New("enough for one batch")
	err = b.s.forRange(lower, successor(slices.Clone(lower)), func(k, v []byte) error {
		if n == reapAtOnce {
			return enough
		}
		n++
		x, err := decodeExtentRow(v)
		if err != nil {
			return err
		}
		b.unlive(x.Place, false)
		b.key = append(b.key[:0], k...)
		b.del()
		return nil
	})
	if errors.Is(err, enough) {
		return true, nil
	}
	if err == nil {
		b.key = writeKey(b.key[:0], spaceTrash, w)
		b.del()
	}
	return more, err
}
