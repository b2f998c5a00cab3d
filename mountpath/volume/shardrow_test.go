package volume

import (
	"encoding/hex"
	"reflect"
	"testing"

	"github.com/ais/ais/mountpath/volume/format"
)

// Release 0.4.0 reads the row of a shard as that of a volume, and writes it back without the additions.
func TestShardRowsAreThoseOfEarlierReleases(t *testing.T) {
	row := shardRow{Exists: true, Bucket: 9, Listed: 4096, Live: 128, Count: 2, VacuumTo: 65, Lost: true, Bare: true}
	const golden = "0103048040804080010002004100000000000000000000000000000000000000000100808080808080808040" + "0902"
	encoded := row.append(nil)
	if got := hex.EncodeToString(encoded); got != golden {
		t.Errorf("got\n%s, want\n%s", got, golden)
	}
	if got, err := decodeShardRow(encoded); err != nil || got != row {
		t.Errorf("got %+v and error %v, want %+v", got, err, row)
	}

	earlier := volRow{State: StateSealed, Class: format.ClassShard, End: 8192, IndexedTo: 8192, Live: 128, Count: 2, VacuumTo: 65, Bad: []span{{0, 1 << 62}}}
	if got, err := decodeVolRow(encoded); err != nil || !reflect.DeepEqual(got, earlier) {
		t.Errorf("as a volume: got %+v and error %v, want %+v", got, err, earlier)
	}
	row.Bucket, row.Bare = 0, false
	if got, err := decodeShardRow(earlier.append(nil)); err != nil || got != row {
		t.Errorf("from an earlier release: got %+v and error %v, want %+v", got, err, row)
	}
}
