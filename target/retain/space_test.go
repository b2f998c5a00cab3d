package retain

import (
	"reflect"
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestMeasure(t *testing.T) {
	// Each hour has its own map, and a snapshot ends the hours 1 and 2.
	hour := func(n int) time.Time { return time.Unix(int64(n)*3600, 0) }
	version := func(name string, n int, size int64) ais.ListEntry {
		id := ais.VersionID(ais.MakeStamp(1, uint64(n), 1, uint64(size)+1))
		return ais.ListEntry{Name: name, Version: id, ModifiedUnix: hour(n).UnixMilli(), Size: size, DeleteMarker: size == 0}
	}
	b := new(ais.Bucket).WithUndo(90*time.Minute, hour(0))
	b.Snapshots = []ais.Snapshot{{Cut: ais.Cut{Generation: 1, Map: 1, Number: 1}}, {Cut: ais.Cut{Generation: 1, Map: 2, Number: 1}}}
	listing := []ais.ListEntry{
		version("deleted", 3, 0), version("deleted", 1, 1),
		version("new", 4, 4), version("new", 3, 2),
		version("old", 2, 16), {Name: "old", Version: ais.NullVersion, Size: 8},
		version("short-lived", 1, 0), {Name: "short-lived", Version: ais.NullVersion, Size: 32},
		version("unchanged", 1, 64),
	}
	want := Space{NoncurrentBytes: 1 + 2 + 8 + 32, UndoBytes: 1 + 2, SnapshotBytes: 1 + 8, Snapshots: []SnapshotSpace{
		{Bytes: 1 + 8 + 64, NoncurrentBytes: 1 + 8, ExclusiveBytes: 8},
		{Bytes: 1 + 16 + 64, NoncurrentBytes: 1},
	}}
	if got := Measure(&b, hour(4), ais.ListEntry{}, listing); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}

	want = Space{NoncurrentBytes: 1, UndoBytes: 1, SnapshotBytes: 1, Snapshots: []SnapshotSpace{{Bytes: 1, NoncurrentBytes: 1}, {Bytes: 1, NoncurrentBytes: 1}}}
	if got := Measure(&b, hour(4), listing[0], listing[1:2]); !reflect.DeepEqual(got, want) {
		t.Errorf("a page that begins within a key: got %+v, want %+v", got, want)
	}
}
