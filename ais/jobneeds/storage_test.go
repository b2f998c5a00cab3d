package jobneeds

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/erasure"
)

func TestShardsCountInTheInspectionOfADisk(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	m := disk.NewMem(disk.Options{})
	must(m.MkdirAll("/d"))
	f, err := shard.Open(shard.Options{FS: m, Dir: "/d", Cluster: 1})
	must(err)
	defer f.Close()
	w, err := f.CreateFor(space.Client, "a shard", ais.MakeSetID(1, 2, 1).Volume(0), 4096)
	must(err)
	must(w.Write(make([]byte, 4096)))
	must(w.Finish(t.Context()))
	all := erasure.New(erasure.Options{})
	all.Arrange([]erasure.Shelf{{Mountpath: 1, Folder: f}})
	Sets{all}.Measure(1)

	written, size := f.Inspection()
	for volumes, want := range map[int64]int64{0: written, written - 1: written - 1, written + 1: written} {
		got := InspectionOf(&target.InspectionStatus{Mountpath: 1, Oldest: volumes, Bytes: 10}, all)
		if got.Oldest != want || got.Bytes != size+10 || size < 4096 {
			t.Errorf("volumes verified since %d: got %+v, want since %d and %d bytes", volumes, got, want, size+10)
		}
	}
}
