package erasure

import (
	"testing"
	"time"
)

func TestShardsOfAPausedDiskAreAwaited(t *testing.T) {
	for _, disks := range [][]int{{7}, {2, 2, 2}, {2, 3, 3, 3}} {
		maintained(t, disks, func(t *testing.T, n *town, pass func(time.Duration)) {
			n.encodeMany(8, bodies(1, 4, 64<<10))
			pass(5 * time.Second)
			missing := int64(n.nodes[1].Holdings()[0].Shards)
			n.nodes[1].SetPaused(true)
			n.loseFirstDisk(1)
			pass(time.Minute)
			if got := n.mended(); got != 0 {
				t.Errorf("disks %v: %d shards were rebuilt during the pause", disks, got)
			}
			n.nodes[1].SetPaused(false)
			pass(10 * time.Second)
			if got := n.mended(); got != missing || missing == 0 {
				t.Errorf("disks %v: %d shards were rebuilt after the disk was given up, want %d", disks, got, missing)
			}
		})
	}
}
