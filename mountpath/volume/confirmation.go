package volume

import (
	"bytes"
	"context"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
)

// A store may point into coded sets that were freed, unless a row of its index says that they are confirmed. A rebuilt
// index lacks that row, as it must: a record that replaced a location list can be lost without a sign.

// confirmation is the value of that row.
type confirmation byte

const (
	noConfirmation confirmation = iota // there is no row
	setsDoubted
	setsConfirmed
)

func confirmationKey() []byte { return []byte{spaceConfirmation} }

// SetsConfirmed reports whether the references to coded sets are known to need no repair.
func (s *Store) SetsConfirmed() bool { return s.confirmed.Load() }

// ConfirmSets records that the references to coded sets are repaired, if current returns true. That call and the change
// are one step for DoubtSets, so current must not block. A crash may undo the change.
func (s *Store) ConfirmSets(current func() bool) error {
	if !s.SetsConfirmed() {
		defer s.FlushSoon()
	}
	return s.commitFunc(func(b *batch) error {
		if current() {
			b.setConfirmation(setsConfirmed)
		}
		return nil
	})
}

// DoubtSets durably undoes ConfirmSets.
func (s *Store) DoubtSets(ctx context.Context) error {
	err := s.commitFunc(func(b *batch) error {
		b.setConfirmation(setsDoubted)
		return nil
	})
	if err != nil {
		return err
	}
	flushed := make(chan error, 1)
	go func() { flushed <- s.Flush() }() // it may wait for space until the store stops
	select {
	case err := <-flushed:
		return err
	case <-ctx.Done():
		return ais.Errorf(ais.Canceled, "flush the index: %w", ctx.Err())
	}
}

func (b *batch) setConfirmation(c confirmation) {
	b.key = append(b.key[:0], confirmationKey()...)
	b.val = append(b.val[:0], byte(c))
	b.set()
	b.s.publishConfirmation(c)
}

func (s *Store) publishConfirmation(c confirmation) {
	s.confirmed.Store(c == setsConfirmed)
	s.updateRevivedFile(c)
}

// loadConfirmation comes before the flush that ends a recovery.
func (s *Store) loadConfirmation() error {
	stored, err := s.storedConfirmation()
	if err != nil {
		return s.indexError(err)
	}
	c := stored
	if c == noConfirmation && len(s.files) == 0 { // the store is new
		c = setsConfirmed
	}
	c = s.withRevivedFile(c)
	if s.opt.Revived {
		c = setsDoubted
	}
	s.publishConfirmation(c)
	if c == stored {
		return nil
	}
	return s.indexError(s.db.Set(confirmationKey(), []byte{byte(c)}, pebble.NoSync))
}

func (ix *index) storedConfirmation() (confirmation, error) {
	value, ok, done, err := get(ix.db, confirmationKey())
	if err != nil || !ok {
		return noConfirmation, err
	}
	if bytes.Equal(value, []byte{byte(setsConfirmed)}) {
		return setsConfirmed, done()
	}
	return setsDoubted, done()
}
