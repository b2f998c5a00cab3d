package volume

import (
	"bytes"
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// copyGap is the most dead bytes between two live records of a shard that are read rather than skipped. The holder
// verifies blocks of that size.
const copyGap = 64 << 10

// takeListed adds a move for each record of a location list, and copies the live ones out of their shard. It returns
// their size.
func (v *vacuumRun) takeListed(listed []taken) (copied int64, err error) {
	moves, err := v.s.movesOf(listed)
	if err != nil {
		return 0, err
	}
	w := &window{f: v.f, size: windowSize, strict: true}
	for i := range moves {
		v.moves = append(v.moves, moves[i])
		if !moves[i].wanted {
			continue
		}
		if moves[i].from.Off >= w.to {
			w.to = endOfStretch(moves[i:])
		}
		if err := v.copyListed(w, &listed[i]); err != nil {
			return copied, err
		}
		copied += moves[i].from.Size
	}
	return copied, nil
}

// movesOf returns a move for each listed record. The live ones are wanted.
func (s *Store) movesOf(listed []taken) ([]move, error) {
	moves := make([]move, len(listed))
	for i, x := range listed {
		m := &moves[i]
		*m = move{rec: x.rec, meta: x.meta, from: x.at}
		if err := s.raiseAboveFloors(m); err != nil {
			return nil, err
		}
		live, err := s.pointsAt(s.db, m)
		if err != nil {
			return nil, s.readError(err)
		}
		m.wanted = live
	}
	return moves, nil
}

// endOfStretch returns the end of the wanted records that closely follow the first.
func endOfStretch(moves []move) int64 {
	end := moves[0].from.Off
	for i := range moves {
		at := moves[i].from
		if at.Off-end > copyGap {
			break
		}
		if moves[i].wanted {
			end = at.Off + at.Size
		}
	}
	return end
}

// copyListed copies the record of the last move.
func (v *vacuumRun) copyListed(w *window, x *taken) error {
	stored, payload, err := w.record(x.at.Off, true)
	if errors.Is(err, errNoRecord) {
		return ais.Errorf(ais.Corrupt, "the record at offset %d is missing or corrupt", x.at.Off)
	}
	if err != nil {
		return err
	}
	if stored.PayloadHash != x.rec.PayloadHash || stored.Stored != x.rec.Stored || !bytes.Equal(stored.Key, x.rec.Key) {
		return ais.Errorf(ais.Corrupt, "the record at offset %d is not the listed one", x.at.Off)
	}
	record := &found{rec: x.rec, payload: payload, at: span{x.at.Off, x.at.Off + x.at.Size}}
	if x.rec.Type == format.TypeExtent {
		return v.copyExtent(record)
	}
	v.hold(record)
	if v.held >= coldGroup {
		return v.writeHeld()
	}
	return nil
}
