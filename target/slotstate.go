package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// stateOn returns the state of a slot on the first of a node's stores. If they may differ in an uncommitted record, its
// digest equals that of no replica, so that a takeover sends the record to all of them.
func stateOn(stores []*volume.Store, slot ais.Slot, copies uint8) (replica.SlotState, error) {
	state := replica.SlotState{Slot: slot, Copies: copies}
	differ := false
	for i, store := range stores {
		var digest volume.Digest
		if store.HeldCounts()&(1<<copies) != 0 {
			digest = store.SlotDigest(slot, copies)
		}
		switch {
		case i == 0:
			state.Sum = digest.Sum
			state.Count = digest.Count
			state.Stable = digest.Stable
		case digest.Sum == state.Sum:
			continue
		default:
			differ = true
		}
		if digest.Count == 0 {
			continue
		}
		newest, err := store.Newest(slot, copies)
		if err != nil {
			return state, err
		}
		if state.Newest.Less(newest) {
			state.Newest = newest
		}
	}
	if differ && state.Stable.Less(state.Newest) {
		state.Sum = [2]uint64{}
		state.Count = max(state.Count, 1)
	}
	return state, nil
}
