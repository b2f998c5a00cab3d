package replica

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// A replica set has no witness once an operator has forgotten the nodes or disks of all its members. An inquiry then
// ends by salvage: it asks every target that may hold any of the slot's records. Former replicas also waive once they have
// dropped the slot, so a salvage waits for the lost disks of all later replicas too.

// Waive adds to the words of a copy that whatever the copy lacks is lost for good. The waiver is one more element.
func Waive(words []bool) []bool { return append(words, true) }

// Had reports whether a node is in any replica set of the history.
func (s *Standing) Had(id ais.NodeID) bool {
	return slices.ContainsFunc(s.Chain, func(set cmap.Group) bool { return slices.Contains(set.Nodes, id) })
}

// MayRegain reports whether the words of a node leave open that it gets records back, of any replica set.
func (s *Standing) MayRegain(id ais.NodeID, words []bool) bool {
	waives := len(words) > len(s.Chain) && words[len(s.Chain)]
	hasAll := len(words) == len(s.Chain) && !slices.Contains(words, false)
	if waives || hasAll || !s.Had(id) {
		return false
	}
	_, ok := s.Map.Node(id)
	return ok
}

// Holders returns all targets that may hold records of the slot.
func (s *Standing) Holders() (nodes []ais.NodeID) {
	if s.Map.Cut() != s.Map.Settled() { // the trimmed history could name any target
		for _, n := range s.Map.Targets() {
			nodes = append(nodes, n.ID)
		}
		return nodes
	}
	for i := range s.Chain {
		for _, id := range s.Chain[i].Nodes {
			if !slices.Contains(nodes, id) {
				nodes = append(nodes, id)
			}
		}
	}
	return nodes
}

// Witnessed reports whether the inquiry is final without salvage.
func (q *Inquiry) Witnessed() bool { return !slices.Contains(q.heard, false) }

// salvaging reports whether all members of all replica sets without a witness are forgotten or have waived.
func (q *Inquiry) salvaging() bool {
	for i, heard := range q.heard {
		if !heard && slices.ContainsFunc(q.standing.Chain[i].Nodes, func(id ais.NodeID) bool { return !slices.Contains(q.waived, id) }) {
			return false
		}
	}
	return true
}

// anyWaived reports whether a member of a replica set without a witness has waived.
func (q *Inquiry) anyWaived() bool {
	waived := func(id ais.NodeID) bool { return slices.Contains(q.waived, id) }
	for i, heard := range q.heard {
		if !heard && slices.ContainsFunc(q.standing.Chain[i].Nodes, waived) {
			return true
		}
	}
	return false
}

// unasked returns the holders that have not answered, or may yet regain records.
func (q *Inquiry) unasked() []ais.NodeID {
	return slices.DeleteFunc(q.standing.Holders(), func(id ais.NodeID) bool { return slices.Contains(q.answered, id) })
}
