package tolerance

import (
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
)

// Quorum is how many nodes, or else zones, may fail at once and leave a majority of the voters.
type Quorum struct {
	Nodes, Zones int  // never negative
	Zoned        bool // the targets or the voters are in several zones

	// Largest is the zone with the most voters, and Votes their number, whether they work or not.
	Largest string
	Votes   int
}

// OfQuorum returns the tolerance of the voters. Only those add to it that are alive in the map and not silent.
func OfQuorum(m *cmap.Map, voters []ais.SeatID, silent []ais.NodeID) Quorum {
	var q Quorum
	votes := map[string]int{}
	working := map[string]int{}
	spare := -(len(voters)/2 + 1)
	for _, seat := range voters {
		n, ok := m.BySeat(seat)
		if !ok {
			continue // its node has left or has a new seat, but a majority still counts it
		}
		votes[n.Zone]++
		if votes[n.Zone] > q.Votes {
			q.Largest = n.Zone
			q.Votes = votes[n.Zone]
		}
		if n.State == cmap.Alive && !slices.Contains(silent, n.ID) {
			working[n.Zone]++
			spare++
		}
	}
	q.Nodes = max(spare, 0)
	q.Zones = max(spread.Survives(slices.Collect(maps.Values(working)), spare), 0)
	q.Zoned = len(votes) > 1 || len(zoneSizes(m.Targets())) > 1
	return q
}
