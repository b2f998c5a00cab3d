package harddisk

import (
	"testing"
	"time"

	"github.com/ais/ais/test/hdd"
)

// benchmarkCrowd measures a writer beside 300 waiting reads for each disk.
func benchmarkCrowd(b *testing.B) {
	const readers, puts = 900, 2
	c := startCluster(b, 3, 1, twoCopies)
	stored := objects{bucket, "stored", 9000, 100 * kib}
	c.fill(b, stored)
	c.dropCaches(b)
	version := c.metrics(b).sum("ais_map_version")
	defer hdd.KeepCold(b, c.disks()...)()
	c.setSlowness(b, hdd.Healthy)
	crowd := startLoad(readers, endless, shuffled(stored.count, c.get(stored)))
	defer crowd.stop(b)
	crowd.rampUp(b)
	r := row{name: "cold GET 100 KiB x900", unit: "request"}
	for range *rounds {
		reads := c.observe(b, crowd, 2*time.Second)
		began := time.Now()
		startLoad(1, puts, c.put(objects{bucket, "new", puts, 4 * kib})).wait(b)
		r.add(b, reads, requestRate(reads), figure{"a PUT takes %.1f s", time.Since(began).Seconds() / puts})
	}
	if c.metrics(b).sum("ais_map_version") != version {
		b.Error("the load has changed the cluster map")
	}
}
