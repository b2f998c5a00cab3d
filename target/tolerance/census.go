package tolerance

import (
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/erasure/tally"
)

// Census counts the missing shards of every set in use, a page at a time. It keeps only the worst results. They stay
// an upper bound for as long as Survey.Roster is the same, because nothing refers to a new set before it is complete.
type Census struct {
	limits Limits
	roster uint64
	next   ais.SetID
	span   ais.SetID // of the next page, less one
	done   bool

	// No set lacks more shards than the depth of its code, unless it is among the named.
	depth map[tally.Code]int
	named map[shortage][]ais.SetID
}

type shortage struct {
	code    tally.Code
	missing int
}

// NewCensus returns one that has counted nothing.
func NewCensus(limits Limits, roster uint64) *Census {
	return &Census{limits: limits, roster: roster, next: firstID, span: idSpan - 1,
		depth: map[tally.Code]int{}, named: map[shortage][]ais.SetID{}}
}

// Roster returns the Survey.Roster for which the census holds.
func (c *Census) Roster() uint64 { return c.roster }

// Done reports whether all sets are counted. The census does not change after that.
func (c *Census) Done() bool { return c.done }

// Step counts the next page. It reports false, and may be repeated, if the answers have another roster.
func (c *Census) Step(ask func(Question) Survey) bool {
	page := Range{c.next, c.next + min(c.span, math.MaxUint64-c.next)}
	q := Question{Ranges: []Range{page}, Limit: c.limits.Page}
	s := ask(q)
	if s.Roster() != c.roster {
		return false
	}
	if s.Unlisted() {
		c.span /= 2
		return true
	}
	if s.LacksShards() {
		later := ask(q)
		if later.Roster() != c.roster {
			return false
		}
		s = s.Confirmed(later)
	}
	sets := s.sets()
	shards := Locate(s.Reports)
	for _, set := range sets {
		code := tally.CodeOf(set)
		c.add(set, shortage{code, code.Data + code.Parity - len(shards.locations(set))})
	}
	if len(sets) < c.limits.Page/8 {
		c.span = c.span<<1 | 1
	}
	c.next = page.Last + 1
	c.done = page.Last == math.MaxUint64
	return true
}

func (c *Census) add(set ais.SetID, found shortage) {
	switch {
	case found.missing <= c.depth[found.code]:
	case len(c.named[found]) < c.limits.Exceptions:
		c.named[found] = append(c.named[found], set)
	default:
		c.depth[found.code] = found.missing
	}
}

// Unreadable returns up to limit sets that have too few shards. c may be nil.
func (c *Census) Unreadable(limit int) (sets []ais.SetID) {
	if c == nil {
		return nil
	}
	for found, named := range c.named {
		if found.missing > found.code.Parity {
			sets = append(sets, named...)
		}
	}
	slices.Sort(sets)
	return sets[:min(limit, len(sets))]
}

// exceptions returns the sets that lack more than their depth, and some that are unreadable in any case. c may be nil.
func (c *Census) exceptions() (sets []ais.SetID) {
	if c == nil {
		return nil
	}
	for found, named := range c.named {
		if found.missing > min(c.depth[found.code], found.code.Parity) {
			sets = append(sets, named...)
		}
	}
	return sets
}
