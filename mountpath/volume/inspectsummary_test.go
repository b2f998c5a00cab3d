package volume

import (
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestReplayedVolumesBecomeDueForInspection(t *testing.T) {
	for _, rebuild := range []bool{true, false} {
		mem := disk.NewMem(disk.Options{})
		b := newBench(t, mem)
		b.start()
		b.put("a", noise(1, 100))
		b.fs = mem.Clone().Crash(nil, disk.LoseAll)
		b.end()
		b.startWith(func(o *Options) { o.Rebuild = rebuild })
		if b.s.InspectionSummary(0).Oldest == 0 {
			t.Errorf("rebuild %t: the disk has no age", rebuild)
		}
		for _, v := range b.s.Inspections() {
			if v.Since == 0 {
				t.Errorf("rebuild %t: volume %s has no age", rebuild, v.Volume)
			}
		}
		b.end()
	}
}
