package neighbor

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// KeyOf returns what an item has in common with those that it replaces.
func KeyOf(i *volume.Item) diskset.ItemKey {
	return diskset.ItemKey{Bucket: i.Bucket, Name: i.Name, Version: i.Version, Upload: i.Upload, Part: i.Part, Closing: i.Kind == volume.ItemClosed}
}

// Plain returns records as a store takes them. They share their bytes.
func Plain(records []replica.Record) [][]byte {
	plain := make([][]byte, len(records))
	for i, record := range records {
		plain[i] = record
	}
	return plain
}

// LogAfter merges a store's items of a slot after a stamp into a map, which keeps the newest of each key.
func LogAfter(store *volume.Store, slot ais.Slot, copies int, after ais.Stamp, into map[diskset.ItemKey]*volume.Item) error {
	items, err := diskset.Items(store, slot, copies, after)
	for i := range items {
		it := items[i]
		old, ok := into[KeyOf(&it)]
		if !ok || old.Modified.Less(it.Modified) {
			into[KeyOf(&it)] = &it
		}
	}
	return err
}

// StateOf returns a replica's state of a slot for a copy count, which is zero if it holds nothing.
func StateOf(states []replica.SlotState, copies int) replica.SlotState {
	for _, state := range states {
		if int(state.Copies) == copies {
			return state
		}
	}
	return replica.SlotState{}
}

// SetOf returns slots as a set.
func SetOf(slots []ais.Slot) *ais.SlotSet {
	set := &ais.SlotSet{}
	for _, slot := range slots {
		set.Add(slot)
	}
	return set
}
