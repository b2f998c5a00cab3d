package volume

import (
	"github.com/ais/ais"
)

// Newest is the newest stamp of what the store holds of a slot for a copy count; zero if it holds nothing.
func (s *Store) Newest(slot ais.Slot, copies uint8) (newest ais.Stamp, err error) {
	if err := s.enter(); err != nil {
		return newest, err
	}
	defer s.leave()
	if newest, ok := s.slots.exactNewest(slotKey{slot, copies}); ok {
		return newest, nil
	}
	lower := []byte{spaceLog, byte(slot >> 8), byte(slot), copies}
	upper := logKey(nil, slot, copies, ais.Stamp{})
	for i := len(lower); i < len(upper); i++ {
		upper[i] = 0xff
	}
	it, err := s.db.NewIter(lower, append(upper, 0))
	if err != nil {
		return newest, s.readError(s.indexError(err))
	}
	if it.Last() {
		copy(newest[:], it.Key()[len(lower):])
	}
	return newest, s.readError(s.indexError(it.Close()))
}

// exactNewest answers Newest from memory, if the slot's newest entry was added since the store opened and is committed.
func (t *slotTable) exactNewest(k slotKey) (ais.Stamp, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if st := t.digests[k]; st != nil && st.exact && !st.dirty {
		return st.newest, true
	}
	return ais.Stamp{}, false
}

// noteClosed accounts for the log row of a closed upload.
func (t *slotTable) noteClosed(k slotKey, modified ais.Stamp) {
	t.mu.Lock()
	defer t.mu.Unlock()
	st := t.state(k)
	if st.closed, st.exact = true, false; st.newest.Less(modified) {
		st.newest = modified
	}
}
