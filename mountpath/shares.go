package mountpath

import (
	"maps"
	"slices"

	"github.com/ais/ais"
)

// Shares tells the Evener which filesystems are to hold fewer slots than their sizes call for.
type Shares struct {
	// Percent is by Path.Filesystem. A missing one has 100.
	Percent map[string]int
	// Heavy are the slots that stay where they are, because they would fill another filesystem too. They are in order.
	Heavy []ais.Slot
	// Unknown leaves all pins as they are.
	Unknown bool
}

// Equal reports whether both say the same.
func (s Shares) Equal(other Shares) bool {
	return s.Unknown == other.Unknown && maps.Equal(s.Percent, other.Percent) && slices.Equal(s.Heavy, other.Heavy)
}

// Of returns the percent of a filesystem.
func (s Shares) Of(filesystem string) int {
	if percent, reduced := s.Percent[filesystem]; reduced {
		return percent
	}
	return 100
}

// scale returns the part of a filesystem's bytes that counts, at least 1.
func (s Shares) scale(filesystem string, bytes int64) int64 {
	percent, reduced := s.Percent[filesystem]
	if !reduced {
		return bytes
	}
	return max(1, bytes/100*int64(percent))
}

// SetShares applies to the Evener's next plan. The map must not be changed afterwards.
func (s *Set) SetShares(shares Shares) { s.shares.Store(&shares) }

// Shares returns what SetShares has set in this process.
func (s *Set) Shares() Shares {
	if shares := s.shares.Load(); shares != nil {
		return *shares
	}
	return Shares{}
}
