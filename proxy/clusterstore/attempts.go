package clusterstore

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
)

// attempts decides which deletes of a batch are sent again, and in which form.
type attempts struct {
	next    []*ais.DeleteRequest
	unknown []bool      // an attempt may have been applied
	before  []ais.Stamp // of the home, from before the first such attempt
	repeats bool        // this node has stamps, by which a home recognizes a repeat
}

func newAttempts(requests []*ais.DeleteRequest, stamps bool) *attempts {
	return &attempts{next: slices.Clone(requests), unknown: make([]bool, len(requests)), before: make([]ais.Stamp, len(requests)), repeats: stamps}
}

func (a *attempts) mark(i int, after ais.Stamp) {
	r := *a.next[i]
	r.RepeatAfter = cmp.Or(r.Condition.IfNotAfter, after) // which is from before the first attempt too
	a.next[i] = &r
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
		a.mark(i, a.before[i])
		return false
	case a.unknown[i] && (ais.IsKind(o.Err, ais.Precondition) || ais.IsKind(o.Err, ais.NotFound) || ais.IsKind(o.Err, ais.Exhausted)):
		o.Err = ais.Errorf(ais.Unavailable, "delete outcome unknown: %w", o.Err)
	}
	return true
}
