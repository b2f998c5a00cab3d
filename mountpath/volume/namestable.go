package volume

import (
	"bytes"
	"cmp"

	"github.com/ais/ais"
)

// unstableMax bounds the entries above a commit watermark that NameStable looks at. A watermark trails by a second at most,
// unless a write is stuck.
const unstableMax = 1024

// NameStable reports whether no record of a name is above its slot's commit watermark. It reads only the slot log above
// the watermark, and answers false if that is long.
func (s *Store) NameStable(bucket ais.BucketID, name string) (bool, error) {
	slot := s.opt.Slot(bucket, name)
	if s.AllStable(slot) {
		return true, nil
	}
	if err := s.enter(); err != nil {
		return false, err
	}
	defer s.leave()
	if err := s.clear(slot); err != nil {
		return false, err
	}
	counts := s.HeldCounts()
	for copies := uint8(0); copies <= ais.CopiesMax; copies++ {
		if counts&(1<<copies) == 0 {
			continue
		}
		if logged, err := s.mayBeUnstable(slot, copies, bucket, name); logged || err != nil {
			return false, s.readError(err)
		}
	}
	return true, nil
}

// mayBeUnstable is the opposite of NameStable, for one copy count.
func (s *Store) mayBeUnstable(slot ais.Slot, copies uint8, bucket ais.BucketID, name string) (found bool, err error) {
	lower := append(logKey(nil, slot, copies, s.Stable(slot, copies)), 0)
	it, err := s.db.NewIter(lower, successor(bytes.Clone(lower[:4])))
	if err != nil {
		return false, s.indexError(err)
	}
	seen := 0
	for move := it.First; !found && err == nil && move(); move = it.Next {
		found, err = s.logsName(it.Value(), bucket, name)
		seen++
		found = found || seen > unstableMax
	}
	s.counters.nameRows.Add(int64(seen))
	return found, cmp.Or(err, s.indexError(it.Close()))
}

// logsName reports whether an entry of the slot log may be about a name.
func (s *Store) logsName(v []byte, bucket ais.BucketID, name string) (bool, error) {
	if len(v) >= 25 && v[0] == logEntry {
		b, _, n := decodeLogEntry(v)
		return b == bucket && n == name, nil
	}
	l, _, err := s.loggedAt(s.db, v)
	gone := l.name == "" // its upload was dropped just now
	return gone || l.bucket == bucket && l.name == name, err
}
