package restorecheck

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Recollection is what a peer knows about a starting node's past.
type Recollection struct {
	Generation ais.Generation   `json:"generation"`
	Index      ais.ControlIndex `json:"index"`
	Voters     []ais.SeatID     `json:"voters"`
	Epoch      ais.Epoch        `json:"epoch"` // the node's incarnation in the peer's map
	Seat       ais.SeatID       `json:"seat"`  // the node's, likewise
}

// Start is a node that has sent no message but Recall yet.
type Start struct {
	Generation ais.Generation
	Epoch      ais.Epoch
	Seat       ais.SeatID
	SoleVoter  bool             // by the committed entries of its control log
	Logged     ais.ControlIndex // the last entry of that log
}

// Judge returns an Error if the node's incarnation or its control log is behind what a peer remembers.
func (s Start) Judge(all []Recollection) error {
	var used ais.Epoch
	logBehind := false
	for _, r := range all {
		if r.Generation < s.Generation {
			continue // force-new has replaced what this peer remembers
		}
		used = max(used, r.Epoch)
		logBehind = logBehind || s.lacksOwnEntries(r)
	}
	if logBehind {
		return Error{Used: used}
	}
	return checkIncarnation(s.Epoch, used)
}

// lacksOwnEntries reports whether a peer has entries that only this node could commit, and that its log lacks. One of
// several voters may simply be behind; Raft's leader knows what that one has acknowledged.
func (s Start) lacksOwnEntries(r Recollection) bool {
	soleNow := slices.Equal(r.Voters, []ais.SeatID{s.Seat})
	sameLog := r.Generation == s.Generation && r.Seat == s.Seat
	soleThen := s.SoleVoter && sameLog // other voters could not have been added without it
	return (soleNow || soleThen) && r.Index > s.Logged
}

// Superseded applies the incarnation check to a map that a running node receives, in case no peer answered Recall.
func Superseded(m *cmap.Map, self ais.NodeID, epoch ais.Epoch) error {
	me, ok := m.Node(self)
	if !ok {
		return nil
	}
	return checkIncarnation(epoch+1, me.Epoch)
}

// checkIncarnation returns an Error if the cluster remembers an incarnation that the node has yet to announce.
func checkIncarnation(unannounced, remembered ais.Epoch) error {
	if remembered >= unannounced {
		return Error{Used: remembered}
	}
	return nil
}

// Known returns the last index of a generation that a peer has. A newer generation replaces them all.
func Known(all []Recollection, g ais.Generation) (known ais.ControlIndex) {
	for _, r := range all {
		if r.Generation > g {
			return ^ais.ControlIndex(0)
		}
		if r.Generation == g {
			known = max(known, r.Index)
		}
	}
	return known
}
