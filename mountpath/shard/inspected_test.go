package shard

import (
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestInspectionResumesAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := disk.NewMem(disk.Options{})
		f := openOn(t, m)
		want := func(when string, oldest int64) {
			t.Helper()
			if got, _ := f.Inspection(); got != oldest {
				t.Fatalf("%s: got shards verified since %d, want %d", when, got, oldest)
			}
		}
		restart := func() int64 {
			f.Close()
			<-time.After(time.Hour)
			f = openOn(t, m)
			return time.Now().UnixMilli()
		}
		want("empty", 0)
		<-time.After(time.Hour)
		written := time.Now().UnixMilli()
		const shards = 20
		for i := range uint64(shards) {
			write(t, f, ais.MakeSetID(i*0x9e3779b97f4a7c15, 4, 2).Volume(1), random(i, 4096))
		}
		f.Measure()
		if _, got := f.Inspection(); got != shards*(&Header{Size: 4096}).FileSize() {
			t.Errorf("got %d bytes for %d shards of 4096", got, shards)
		}
		began, seen := restart(), map[ais.VolumeID]bool{}
		for some, done := f.Uninspected(began - 1); done != nil; some, done = f.Uninspected(began - 1) {
			want("during the pass", written)
			if err := done(); err != nil || len(some) > shards/4 {
				t.Fatalf("got %d shards at once, %v", len(some), err)
			}
			for _, v := range some {
				if seen[v] {
					t.Errorf("shard %s is inspected twice", v)
				}
				seen[v] = true
			}
			if len(some) > 0 {
				restart()
			}
		}
		if len(seen) != shards {
			t.Errorf("got %d of %d shards", len(seen), shards)
		}
		restart()
		want("after the pass", began)

		if err := m.WriteFileSync(path.Join(testDir, inspectedBase), []byte("[1]")); err != nil {
			t.Fatal(err)
		}
		opened := restart()
		restart()
		want("after a malformed file", opened)
		f.Close()
	})
}
