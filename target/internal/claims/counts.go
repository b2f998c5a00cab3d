package claims

import (
	"math/bits"

	"github.com/ais/ais"
)

// Counts is a set of copy counts: bit c stands for the buckets with c copies.
type Counts uint32

const (
	// None is the empty set.
	None Counts = 0
	// All contains every copy count, from 1 to ais.CopiesMax.
	All Counts = 1<<(ais.CopiesMax+1) - 2
)

// Only returns the set of one copy count.
func Only(copies int) Counts { return 1 << copies }

// Above returns the copy counts whose replica sets include a place. The first place is 0.
func Above(place int) Counts {
	upToPlace := Only(min(place, ais.CopiesMax)+1) - 1
	return All.Without(upToPlace)
}

// AtLeast returns a copy count and all higher ones.
func AtLeast(copies int) Counts { return Above(copies - 1) }

// Has reports whether the set contains a copy count.
func (c Counts) Has(copies int) bool { return c&(1<<copies) != 0 }

// HasAll reports whether the set contains every count of another.
func (c Counts) HasAll(other Counts) bool { return other&^c == 0 }

// Overlaps reports whether two sets have a count in common.
func (c Counts) Overlaps(other Counts) bool { return c&other != 0 }

// Union returns the counts that are in either set.
func (c Counts) Union(other Counts) Counts { return c | other }

// Intersect returns the counts that are in both sets.
func (c Counts) Intersect(other Counts) Counts { return c & other }

// Without returns the counts that are not in the other set.
func (c Counts) Without(other Counts) Counts { return c &^ other }

// Highest returns the highest count, or 0 if the set is empty.
func (c Counts) Highest() int { return bits.Len32(uint32(c) >> 1) }

// lowest returns the lowest count of a set that is not empty.
func (c Counts) lowest() int { return bits.TrailingZeros32(uint32(c)) }
