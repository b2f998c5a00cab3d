package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/storage/space"
)

// Fits reports whether a store has room for what it lacks of records in wire form, their extents included, if it uses its
// reserve as for AdoptOptions.Overdraw. Small records without extents always fit, as they do in Adopt.
func Fits(s *Store, records [][]byte) (bool, error) {
	if err := s.enter(); err != nil {
		return false, err
	}
	defer s.leave()
	var need int64
	for _, b := range records {
		o, err := s.wireOp(b)
		if err != nil {
			return false, err
		}
		rank, err := s.ranks(o)
		if err != nil {
			return false, s.readError(err)
		}
		if rank <= 0 {
			continue
		}
		need += o.rec.Size()
		for _, w := range o.writes {
			here, _, err := s.isHere(w)
			if err != nil {
				return false, err
			}
			if !here {
				need += int64(w.Extents) * ais.ExtentMax
			}
		}
	}
	if need <= negligibleRecords {
		return true, nil
	}
	err := s.space.look()
	return need <= s.space.Room(space.Reclaim), err
}

// Decline gives up the extents that have arrived for records that the store will not adopt. It returns the records'
// version stamps.
func Decline(s *Store, records [][]byte) (stamps []ais.Stamp, err error) {
	for _, b := range records {
		o, err := s.wireOp(b)
		if err != nil {
			return nil, err
		}
		for _, w := range o.writes {
			s.DropWrite(w.ID)
		}
		stamps = append(stamps, o.rec.Modified)
	}
	return stamps, nil
}
