package neighbor

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// ItemOf converts an item of a store to its form on the wire.
func ItemOf(i *volume.Item) replica.Item {
	return replica.Item{Kind: replica.ItemKind(i.Kind), Copies: i.Copies, Bucket: i.Bucket, Name: i.Name, Version: i.Version,
		Upload: i.Upload, Part: i.Part, Modified: i.Modified, Created: i.Created, Size: i.Size, Hash: i.Hash}
}

// VolumeItem is the inverse of ItemOf.
func VolumeItem(i *replica.Item) volume.Item {
	return volume.Item{Kind: volume.ItemKind(i.Kind), Copies: i.Copies, Bucket: i.Bucket, Name: i.Name, Version: i.Version,
		Upload: i.Upload, Part: i.Part, Modified: i.Modified, Created: i.Created, Size: i.Size, Hash: i.Hash}
}

// KeyOf returns what an item has in common with those that it replaces.
func KeyOf(i *replica.Item) diskset.ItemKey {
	return diskset.ItemKey{Bucket: i.Bucket, Name: i.Name, Version: i.Version, Upload: i.Upload, Part: i.Part, Closing: i.Kind == replica.ItemClosed}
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
func LogAfter(store *volume.Store, slot ais.Slot, copies int, after ais.Stamp, into map[diskset.ItemKey]*replica.Item) error {
	items, err := diskset.Items(store, slot, copies, after)
	for i := range items {
		it := ItemOf(&items[i])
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
