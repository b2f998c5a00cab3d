package volume

import (
	"errors"

	"github.com/ais/ais"
)

// keepRefilled follows loadDrops. The index only says from which slot on a drop is unfinished, but a slot behind that may
// have been emptied early, and have new rows. It must not count as empty until the dropper comes to it.
func (s *Store) keepRefilled() error {
	given := s.drops.whole
	for slot := range given.All() {
		refilled, err := s.isRefilled(slot)
		if err != nil {
			return err
		}
		if refilled {
			s.drops.whole.Remove(slot)
		}
	}
	return nil
}

// isRefilled reports whether the rows of a slot are above its floor. One row tells, because all are on the same side.
func (s *Store) isRefilled(slot ais.Slot) (refilled bool, err error) {
	prefix := []byte{spaceLog, byte(slot >> 8), byte(slot)}
	it, err := s.db.NewIter(prefix, successor([]byte{spaceLog, byte(slot >> 8), byte(slot)}))
	if err != nil {
		return false, s.indexError(err)
	}
	defer func() { err = errors.Join(err, s.indexError(it.Close())) }()
	for valid := it.First(); valid; valid = it.Next() {
		row, ok, err := s.loggedAt(s.db, it.Value())
		if ok || err != nil {
			return ok && row.lsn() >= s.facts.Floor(slot), err
		}
	}
	return false, s.indexError(it.Error())
}
