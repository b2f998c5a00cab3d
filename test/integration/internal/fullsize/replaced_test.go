package fullsize

import (
	"fmt"
	"testing"
)

// flat is the limit for what must not grow at all. It allows for the lists of volumes and the claims.
const flat = 1.1

// benchmarkReplaced overwrites real objects that are coded on arrival, so that each pass frees all sets.
func benchmarkReplaced(b *testing.B) {
	c := startCluster(b, program(b), 3, "ec=2+1")
	striped := objects{name: "striped", count: 100, size: 512 * kib}
	c.put(b, striped)
	c.put(b, striped)
	once := c.measureState(b, "once", striped)
	for range 9 {
		c.put(b, striped)
	}
	tenTimes := c.measureState(b, "ten times", striped)
	c.get(b, striped)
	c.remove(b)
	printJudged(b, "three nodes, all data replaced", once, tenTimes)
}

// measureState removes all garbage, and counts what is left.
func (c *cluster) measureState(t testing.TB, title string, striped objects) *column {
	// Vacuum leaves an open volume with little garbage alone. Overwrites of these add enough to each.
	filler := objects{name: "filler", count: 24, size: 64 * kib}
	c.put(t, filler)
	for range 3 { // one pass releases the shards, the next removes their lists, and the last what those needed
		c.put(t, filler)
		c.runJob(t, "vacuum", "")
	}
	c.await(t, "the old sets to be freed", func() error {
		shards := c.last().files(t, "shards")
		if shards != striped.count {
			return fmt.Errorf("a node has %d shards of %d objects", shards, striped.count)
		}
		return nil
	})
	progress(t, "replaced all data %s", title)
	figures := newColumn(title)
	figures.add(row{name: "live records in all volumes", limit: flat}, c.metrics(t, c.nodes...).get(t, "ais_store_records"))
	c.measureHeap(t, figures)
	c.addFiles(t, figures)
	return figures
}
