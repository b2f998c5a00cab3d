package remote

import "github.com/ais/ais"

// DeleteUnread deletes keys for a caller that has not read them, and so cannot have seen an outdated copy. It repeats
// the deletes that a cached bucket refuses once for that reason.
func DeleteUnread(requests []*ais.DeleteRequest, deleteAll func([]*ais.DeleteRequest) []ais.DeleteOutcome) []ais.DeleteOutcome {
	outcomes := deleteAll(requests)
	var again []*ais.DeleteRequest
	var positions []int
	for i := range outcomes {
		if ais.NounOf(outcomes[i].Err) == ais.NounOutdated {
			again, positions = append(again, requests[i]), append(positions, i)
		}
	}
	if len(again) > 0 {
		for i, outcome := range deleteAll(again) {
			outcomes[positions[i]] = outcome
		}
	}
	return outcomes
}
