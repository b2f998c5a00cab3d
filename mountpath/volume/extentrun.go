package volume

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
)

// A run is consecutive extents of one write that are stored side by side. A hard disk needs about nine times as long to
// read a full run as to seek to it.
const (
	runExtents = 6
	runBytes   = runExtents * ais.ExtentMax
)

// extentRun collects the extents of a write in their buffers, so that concurrent uploads do not interleave within a run.
// It never waits for memory: where that is short, runs are shorter. Each held extent has a token of stageBuffers.hold.
type extentRun struct{ held []bufferedExtent }

// add takes over an extent and its buffer. It returns the extents that were appended, also after an error.
func (r *extentRun) add(s *Store, x bufferedExtent) ([]*op, error) {
	s.cold.throttle.charge(x.footprint())
	last := x.rec.Logical < ais.ExtentMax || (x.rec.Sequence+1)%runExtents == 0
	roomy := s.space.Room(space.Client) > s.buffers.bytes() // a held extent has no reservation
	if !last && roomy && s.buffers.hold() {
		r.held = append(r.held, x)
		return nil, nil
	}
	defer s.buffers.give(x.buf)
	return r.flush(s, x)
}

// flush appends the held extents and then more. It returns those that were appended, also after an error.
func (r *extentRun) flush(s *Store, more ...bufferedExtent) (appended []*op, err error) {
	defer r.drop(s)
	all := slices.Concat(r.held, more)
	if len(all) == 0 {
		return nil, nil
	}
	err = s.large.append(s, all)
	for _, x := range all {
		if x.file != nil {
			appended = append(appended, x.op)
		}
	}
	return appended, err
}

// drop frees the held extents.
func (r *extentRun) drop(s *Store) {
	for _, x := range r.held {
		s.buffers.giveHeld(x.buf)
	}
	r.held = nil
}

func (r *extentRun) holds(sequence uint32) bool {
	return slices.ContainsFunc(r.held, func(x bufferedExtent) bool { return x.rec.Sequence == sequence })
}
