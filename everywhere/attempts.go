package everywhere

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// repeatLevel is the command level of the first release that evaluates ais.DeleteRequest.RepeatOfUnix.
const repeatLevel = 8

// attempts decides which deletes of a batch are sent again, and in which form.
type attempts struct {
	next      []*ais.DeleteRequest
	unknown   []bool // an attempt may have been applied
	beganUnix int64  // milliseconds
	repeats   bool   // every target recognizes a repeat
}

func newAttempts(requests []*ais.DeleteRequest, m *cmap.Map) *attempts {
	a := &attempts{next: slices.Clone(requests), unknown: make([]bool, len(requests)), beganUnix: time.Now().UnixMilli(), repeats: true}
	for _, n := range m.Members() {
		a.repeats = a.repeats && n.Versions.Command >= repeatLevel
	}
	for i, r := range requests {
		if !a.repeats && r.RepeatOfUnix != 0 {
			a.mark(i, 0)
		}
	}
	return a
}

func (a *attempts) mark(i int, repeatOfUnix int64) {
	r := *a.next[i]
	r.RepeatOfUnix, a.next[i] = repeatOfUnix, &r
}

// final reports whether o ends delete i. A refusal says that nothing was deleted, so after an attempt that may have been
// applied it becomes Unavailable.
func (a *attempts) final(i int, o *ais.DeleteOutcome) bool {
	switch {
	case o.Err == nil:
	case undone(o.Err):
		return false
	case passing(o.Err) && a.repeats && ais.NounOf(o.Err) != ais.NounLost:
		a.unknown[i] = true
		a.mark(i, a.beganUnix)
		return false
	case a.unknown[i] && (ais.IsKind(o.Err, ais.Precondition) || ais.IsKind(o.Err, ais.NotFound)):
		o.Err = ais.Errorf(ais.Unavailable, "delete outcome unknown: %w", o.Err)
	}
	return true
}
