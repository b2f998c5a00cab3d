//go:build simulation

package thrash

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

func TestSimulationLetsOnlyADeadTombstoneGoBeforeItsValue(t *testing.T) {
	const emptied, kept ais.VolumeID = 1, 2
	written, deleted := ais.MakeStamp(1, 1, 1, 1), ais.MakeStamp(1, 1, 1, 2)
	tombstone := &storedRecord{kind: format.TypeTombstone, name: "key", stamp: deleted, lsn: 10, in: emptied}
	value := &storedRecord{kind: format.TypePut, name: "key", stamp: written, lsn: 30, in: kept}
	floor := func(name string, lsn ais.LSN, upTo ais.Stamp) []*format.System {
		return []*format.System{{Kind: format.SystemNameFloor, Name: name, LSN: lsn, UpTo: upTo}}
	}
	for _, c := range []struct {
		name    string
		floors  []*format.System
		revives bool
	}{
		{"a floor above the tombstone", floor("key", 20, deleted), false},
		{"no floor", nil, true},
		{"a floor of another name", floor("other", 20, deleted), true},
		{"a floor before the tombstone", floor("key", 5, deleted), true},
		{"a floor up to the value", floor("key", 20, written), true},
	} {
		entries := map[string][]*storedRecord{"key": {value}}
		before := &diskImage{entries: entries, facts: diskFacts{floors: c.floors}, emptied: []*storedRecord{tombstone}}
		now := &diskImage{entries: entries, facts: diskFacts{floors: c.floors}}
		if err := checkOutlasted(before, now); (err != nil) != c.revives {
			t.Errorf("with %s: got %v, want an error: %t", c.name, err, c.revives)
		}
	}
}
