package fullsize

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/ais/ais/api/client"
)

// benchmarkDeadDisk loses the same real shards beside few and many sets that have nothing on that node.
func benchmarkDeadDisk(b *testing.B) {
	smaller := measureDeadDisk(b, *sets/10)
	larger := measureDeadDisk(b, *sets)
	printJudged(b, "four nodes, a dead disk", smaller, larger)
}

func measureDeadDisk(b *testing.B, sets int) *column {
	c := startSeed(b, 4, "ec=2+1")
	defer c.remove(b)
	p := c.populate(b, program(b), slotsOfDisk, func(g *generator) {
		g.spared = g.disks[len(g.disks)-1] // generated shards cannot be rebuilt
		g.largeObjects(sets)
	})
	c.awaitInSync(b)
	disk := c.attachDisk(b, c.last())
	striped := objects{name: "striped", count: *lostShards * 8 / 3, size: 512 * kib, spread: sets} // 3/4 on the node, half on the disk
	c.put(b, striped)
	c.awaitInSync(b)
	c.awaitCalm(b)
	shards, err := filepath.Glob(filepath.Join(disk, ".ais", "shards", "*.shard"))
	must(b, err)
	lost := float64(len(shards))
	if lost == 0 {
		b.Fatal("the disk has no shard")
	}
	progress(b, "stored %d shards on the disk", len(shards))

	before := c.metrics(b, c.nodes...)
	spent := c.measure(b, func() {
		must(b, os.Rename(disk, disk+".dead"))
		c.await(b, "the shards to be rebuilt", func() error {
			rebuilt := c.metrics(b, c.nodes...).since(b, before, "ais_coded_shards_mended_total")
			if rebuilt < lost {
				return fmt.Errorf("%v of %v are", rebuilt, lost)
			}
			return nil
		})
		c.awaitSettled(b)
		c.awaitCalm(b)
	})
	figures := newColumn(fmt.Sprint(sets, " sets"))
	figures.add(row{name: "shards of the dead disk"}, lost)
	figures.add(row{name: "until they are rebuilt, s (once)"}, spent.elapsed.Seconds())
	figures.add(row{name: "a shard that is rebuilt, CPU ms", limit: steady}, spent.millisEach(lost))
	figures.add(row{name: "a shard that is rebuilt, KiB between nodes", limit: steady}, float64(spent.traffic)/kib/lost)
	c.get(b, striped)
	c.checkKept(b, p)
	figures.log(b)
	return figures
}

// attachDisk gives a node a second disk, and returns its path.
func (c *cluster) attachDisk(t testing.TB, n *node) string {
	path := filepath.Join(n.dir, "second")
	must(t, os.Mkdir(path, 0o700))
	_, err := n.api.ChangeMountpath(t.Context(), n.identity(t).node().String(), client.AttachMountpath, client.MountpathChange{Path: path})
	must(t, err)
	c.awaitCalm(t)
	c.awaitInSync(t)
	return path
}
