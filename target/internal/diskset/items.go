package diskset

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// pageItems is the size of one page of a slot's log.
const pageItems = 256

// Items returns the items of a slot after a stamp, oldest first.
func Items(store *volume.Store, slot ais.Slot, copies int, after ais.Stamp) ([]volume.Item, error) {
	return itemsWithout(store, nil, slot, copies, after)
}

// itemsWithout is Items without those that another store has too.
func itemsWithout(store, other *volume.Store, slot ais.Slot, copies int, after ais.Stamp) ([]volume.Item, error) {
	var all []volume.Item
	for {
		page, more, err := store.LogWithout(other, slot, uint8(copies), after, pageItems)
		all = append(all, page...)
		if err != nil || !more || len(page) == 0 {
			return all, err
		}
		after = page[len(page)-1].Modified
	}
}

// Alike reports whether two stores hold the same of a slot. A store that has failed is like no other.
func Alike(a, b *volume.Store, slot ais.Slot, copies int) bool {
	switch {
	case a == nil || b == nil:
		return false
	case a == b:
		return true
	case !sameDigest(a, b, slot, copies):
		return false
	}
	// An upload that was opened and closed leaves the digest as it was.
	newestA, errA := a.Newest(slot, uint8(copies))
	newestB, errB := b.Newest(slot, uint8(copies))
	return errA == nil && errB == nil && newestA == newestB
}

func sameDigest(a, b *volume.Store, slot ais.Slot, copies int) bool {
	digestA := a.SlotDigest(slot, uint8(copies))
	digestB := b.SlotDigest(slot, uint8(copies))
	return digestA.Sum == digestB.Sum && digestA.Count == digestB.Count
}

// ItemKey is what two items have in common if the newer replaces the older.
type ItemKey struct {
	Bucket  ais.BucketID
	Name    string
	Version ais.VersionID
	Upload  ais.WriteID
	Part    uint32
	Closing bool // no UPLOAD replaces the record that closes it, whatever its stamp
}

func keyOf(it *volume.Item) ItemKey {
	return ItemKey{Bucket: it.Bucket, Name: it.Name, Version: it.Version, Upload: it.Upload, Part: it.Part}
}

// newest has the newest stamp of each key in a list of items.
type newest map[ItemKey]ais.Stamp

func newestOf(items []volume.Item) newest {
	n := make(newest, len(items))
	for i := range items {
		it := &items[i]
		if n.lacks(it) {
			n[keyOf(it)] = it.Modified
		}
	}
	return n
}

// lacks reports whether the list has neither an item nor one that replaces it.
func (n newest) lacks(it *volume.Item) bool { return n[keyOf(it)].Less(it.Modified) }

// momentOf returns the map under which a stamp was given.
func momentOf(s ais.Stamp) replica.Moment {
	return replica.MomentOf(ais.Generation(s.Generation()), ais.MapVersion(s.MapVersion()))
}

// firstStamp returns the lowest stamp of a map.
func firstStamp(m replica.Moment) ais.Stamp {
	return ais.MakeStamp(uint16(m.Generation()), uint64(m.Version()), 0, 0)
}
