package survey

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/tolerance"
)

// Spare implements consensus.Options.Spare. Unlike ok-to-stop, it also judges nodes that are down, and must return if the
// others lack something.
func (s *Service) Spare(ctx context.Context, version ais.MapVersion, nodes []ais.NodeID) (bool, error) {
	before := s.State.Map().Version()
	impact := s.assess(ctx, tolerance.Removal{Nodes: nodes, Temporary: true}, nil) // a failover waits for no disk
	if before != version || s.State.Map().Version() != version {
		return false, ais.Errorf(ais.StaleMap, "the survey was not made under map %d", version)
	}
	return spared(impact, nodes)
}

func spared(impact tolerance.Impact, nodes []ais.NodeID) (bool, error) {
	// What a node that is down already costs does not show as an effect of its removal, but as the present state.
	harmless := len(impact.Unavailable) == 0 && len(impact.ReadOnly) == 0 && len(impact.Paused) == 0
	for _, b := range impact.Buckets {
		harmless = harmless && b.Slots == 0 && b.Sets == 0
	}
	if impact.Assessed && harmless {
		return true, nil
	}
	othersSilent := slices.ContainsFunc(impact.Repair.Silent, func(id ais.NodeID) bool { return !slices.Contains(nodes, id) })
	if !impact.Assessed || impact.Counting || othersSilent {
		return false, ais.Errorf(ais.Unavailable, "the survey is incomplete")
	}
	return false, nil
}

// Dispensable reports whether the other targets have everything that this one may hold, also on disks out of service.
func (s *Service) Dispensable(ctx context.Context) bool {
	impact := s.Impact(ctx, tolerance.Removal{Nodes: []ais.NodeID{s.State.Self()}})
	return impact.Assessed && !impact.Outdated && len(impact.Lost) == 0
}
