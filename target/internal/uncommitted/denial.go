package uncommitted

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/replica"
)

// HasAsNew reports whether one of some items is another one, or replaces it.
func HasAsNew(held []format.Item, it *format.Item) bool {
	return slices.ContainsFunc(held, func(x format.Item) bool { return sameKey(&x, it) && !x.Modified.Less(it.Modified) })
}

func sameKey(a, b *format.Item) bool {
	sameObject := a.Bucket == b.Bucket && a.Name == b.Name && a.Version == b.Version
	return sameObject && a.Upload == b.Upload && a.Part == b.Part && IsClosing(*a) == IsClosing(*b)
}

// Suspect reports whether a scan has neither listed an item nor shown it as pending. listed is the stamp that the scan
// had for the item's key. The item may have reached the source since, so only Denies allows a drop.
func Suspect(it *format.Item, listed ais.Stamp, scanned *replica.Word) bool {
	return listed.Less(it.Modified) && !slices.Contains(scanned.Pending, it.Modified)
}

// Denies reports whether a replica's answer about a key proves that an item was never acknowledged, and will not be.
func Denies(held *replica.Held, it *format.Item) bool {
	writing := slices.Contains(held.Word.Pending, it.Modified)
	return held.Word.Whole && !writing && !HasAsNew(held.Items, it)
}
