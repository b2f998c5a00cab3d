package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// A slot that is given up and returns can list the same place of a data shard twice: once below its floor, and once above.
// A record that is read through the first list has an LSN that is dead, although the index needs it. An index rebuild would
// drop a copy with that LSN, so the copy takes the LSN of the row. Releases up to 0.3.0 have written such copies: an
// inspection finds them, and has their volume vacuumed.

// outlivedBy returns the LSN of a row that is alive and points at a record below a floor. It is 0 if there is no such row.
func (s *Store) outlivedBy(r kv.Reader, m *move) (ais.LSN, error) {
	rec := &m.rec
	if rec.Type != format.TypePut || !s.dead(rec) {
		return 0, nil
	}
	x, at, _, _, err := s.find(r, nil, rec.Bucket, string(rec.Key), rec.VersionID(&m.meta))
	if err != nil {
		return 0, s.readError(err)
	}
	if at == nowhere || x.Place != m.from || s.deadRow(rec.Slot, rec.Bucket, rec.Key, &x) {
		return 0, nil
	}
	return x.LSN, nil
}

// raiseAboveFloors gives a record that is about to be copied the LSN of its row, if its own is dead.
func (s *Store) raiseAboveFloors(m *move) error {
	lsn, err := s.outlivedBy(s.db, m)
	if lsn != 0 {
		m.rec.LSN = lsn
		m.raised = true
	}
	return err
}
