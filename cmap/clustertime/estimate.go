package clustertime

import (
	"cmp"
	"slices"
	"time"

	"github.com/ais/ais"
)

// tolerance is how far two clocks may differ and still agree. It exceeds the error of a reading, which is half of askMax.
const tolerance = 2 * time.Second

// origin describes a clock by what it showed when this node's boot clock was zero, in Unix microseconds. It stays the
// same until somebody sets that clock. 0 is unknown.
type origin int64

func originOf(unixMicro int64, at ais.Instant) origin {
	return origin(unixMicro - time.Duration(at).Microseconds())
}

func (o origin) unixMicro(at ais.Instant) int64 { return int64(o) + time.Duration(at).Microseconds() }

func (o origin) near(other origin) bool {
	return int64(max(o-other, other-o)) <= tolerance.Microseconds()
}

// span contains the true time, unless most clocks are wrong.
type span struct{ earliest, latest origin }

// middle returns the median of some clocks, or the two in the middle if those disagree.
func middle(clocks []origin) span {
	slices.Sort(clocks)
	s := span{clocks[(len(clocks)-1)/2], clocks[len(clocks)/2]}
	if s.earliest.near(s.latest) {
		s.latest = s.earliest
	}
	return s
}

func (s span) exact() bool { return s.earliest == s.latest }

func (s span) clamp(o origin) origin { return min(max(o, s.earliest), s.latest) }

// reading is what one node has said.
type reading struct {
	wall   origin
	agreed origin // the last time on which it has seen the clocks agree
}

// estimate is the result of comparing at least two clocks.
type estimate struct {
	span
	agreed   origin // as in reading
	readings map[ais.NodeID]reading
}

// decide takes the median of the readings. What the nodes have last agreed on breaks a tie: of two clocks, the one that
// has jumped since then is wrong.
func decide(self ais.NodeID, readings map[ais.NodeID]reading) *estimate {
	var walls, remembered []origin
	for _, r := range readings {
		walls = append(walls, r.wall)
		if r.agreed != 0 {
			remembered = append(remembered, r.agreed)
		}
	}
	e := &estimate{span: middle(walls), agreed: readings[self].agreed, readings: readings}
	switch {
	case e.exact():
		e.agreed = e.earliest
	case len(remembered) > 0:
		before := middle(remembered)
		e.span = span{e.clamp(before.earliest), e.clamp(before.latest)}
		if before.exact() {
			e.agreed = cmp.Or(e.agreed, before.earliest)
		}
	}
	return e
}
