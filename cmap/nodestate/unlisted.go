package nodestate

import (
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodenet"
)

// unlistedNoun marks the refusal of a node that is not in the map, by a node that holds a lease. It has the generation
// and the control index of the refusing node.
const unlistedNoun = nodenet.NounUnlisted + " %d %d"

// ProvesRemoval reports whether a peer's refusal shows that this node was removed from the cluster. The peer must be in
// contact with the primary, in the same generation, and not behind this node: it may otherwise not know of the join yet.
func (s *State) ProvesRemoval(refusal error) bool {
	var generation ais.Generation
	var index ais.ControlIndex
	_, err := fmt.Sscanf(string(ais.NounOf(refusal)), unlistedNoun, &generation, &index)
	view := s.View()
	return err == nil && generation == view.Map().Generation() && index >= view.Index()
}

func (s *State) refuseUnlisted(view *control.View, id ais.NodeID) error {
	noun := ais.Noun(nodenet.NounUnlisted)
	if s.Granted() && s.View() == view { // the grant may have come with a newer map
		noun = ais.Noun(fmt.Sprintf(unlistedNoun, view.Map().Generation(), view.Index()))
	}
	return ais.NounErrorf(ais.Denied, noun, "node %s is not in this cluster's map", id)
}
