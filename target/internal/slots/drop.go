package slots

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
)

// AssertMayDrop precedes the drop of a key's records up to a stamp, which an in-sync replica lacked under a map. The
// records must be old enough for that to prove anything: a replica cannot speak for a later map, and the writes of a
// serving home may still be on their way to it.
func (s *Slot) AssertMayDrop(upTo ais.Stamp, lackedUnder *cmap.Map) error {
	s.lock()
	defer s.mu.Unlock()
	own := s.ready && upTo.Epoch() == s.t.opt.Clock.Epoch() && s.since.Less(upTo)
	return invariant.Assert(s.t.opt.Logger, !own && !stampedAfter(upTo, lackedUnder),
		"a key is dropped only up to a stamp from before the takeover, and from no newer map than that of its witness",
		"slot", s.id, "stamp", upTo, "map", lackedUnder.Version(), "takeover", s.since)
}
