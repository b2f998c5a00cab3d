package replica

import (
	"slices"

	"github.com/ais/ais"
)

// A replica set has no witness once an operator has forgotten the nodes or disks of all its members. An inquiry then
// ends by salvage: it asks every target that may hold any of the slot's records.

// Waive adds to the result of Words that whatever the copy lacks is lost for good. The waiver is one more element,
// which older releases ignore.
func Waive(words []bool) []bool { return append(words, true) }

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

// unasked returns the holders that have not answered.
func (q *Inquiry) unasked() []ais.NodeID {
	return slices.DeleteFunc(q.standing.Holders(), func(id ais.NodeID) bool { return slices.Contains(q.answered, id) })
}
