package harddisk

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// startPools starts three nodes with two capacity disks each. Their main disk is the machine's own.
func startPools(b *testing.B, settings ...string) *cluster {
	return startClusterWith(b, "--capacity-mountpath", 3, 2, coded, settings...)
}

func benchmarkPools(b *testing.B) {
	b.Run("requests", benchmarkPoolRequests)
	b.Run("latency", benchmarkPoolLatency)
	b.Run("store", benchmarkPoolStore)
	b.Run("rebuild-100KiB", func(b *testing.B) { benchmarkPoolRebuild(b, "100KiB", 100*kib) })
	b.Run("rebuild-4MiB", func(b *testing.B) { benchmarkPoolRebuild(b, "4MiB", 4*mib) })
	b.Run("flash", benchmarkFlash)
}

// encode erasure-codes all objects, and removes their replicas.
func (c *cluster) encode(b *testing.B) {
	c.ais(b, "start", "ec", bucket, "--progress")
	c.ais(b, "start", "vacuum", "--progress")
}

func (c *client) head(o objects) request {
	return func(i int) error { return c.do(call{method: "HEAD", path: o.path(i)}) }
}

// benchmarkPoolRequests counts what the hard disks do for requests. Their probes are off, which would count too.
func benchmarkPoolRequests(b *testing.B) {
	c := startPools(b, "mountpath.probe=1h")
	batch := func(round int) objects { return objects{bucket, fmt.Sprint("batch", round), 400, 100 * kib} }
	for round := range *rounds {
		c.fill(b, batch(round))
	}
	c.encode(b)
	c.reboot(b)
	must(b, c.settle(b.Context()))
	<-time.After(6 * time.Second) // the copies of the control state are written
	for _, load := range []struct {
		name     string
		requests int
		send     func(objects) request
	}{
		{"HEAD", 400, c.head},
		{"LIST of 400 keys", 20, c.list},
		{"PUT 4 KiB", 400, func(o objects) request { return c.put(objects{bucket, "new-" + o.prefix, o.count, 4 * kib}) }},
		{"cold GET 100 KiB", 100, func(o objects) request { return shuffled(o.count, c.get(o)) }},
		{"DELETE", 50, c.delete},
	} {
		r := row{name: "pools, " + load.name, unit: "request"}
		for round := range *rounds {
			spent := c.measureRequests(b, 8, load.requests, load.send(batch(round)))
			r.add(b, spent, requestRate(spent), figure{"in all %.0f bytes read", float64(spent.ReadBytes)}, figure{"%.0f written", float64(spent.WrittenBytes)})
		}
	}
}

// benchmarkPoolLatency alternates between the clusters with each request, so that both meet the same load on the machine.
func benchmarkPoolLatency(b *testing.B) {
	const requests = 200
	pools := startPools(b)
	flash := startCluster(b, 3, 0, coded)
	r := row{name: "pools, PUT 4 KiB x1", unit: "request"}
	for round := range *rounds {
		small := objects{bucket, fmt.Sprint("small", round), requests, 4 * kib}
		took := map[*cluster][]time.Duration{}
		spent := pools.measure(b, requests, func() {
			for i := range requests {
				for _, c := range []*cluster{pools, flash} {
					began := time.Now()
					must(b, c.put(small)(i))
					took[c] = append(took[c], time.Since(began))
				}
			}
		})
		median := func(c *cluster) float64 { return 1000 * slices.Sorted(slices.Values(took[c]))[requests/2].Seconds() }
		r.add(b, spent, figure{"median %.2f ms", median(pools)}, figure{"%.2f times that of fast disks alone", median(pools) / median(flash)})
	}
}

func benchmarkPoolStore(b *testing.B) {
	c := startPools(b)
	minio := startMinIO(b, 6)
	theirs := row{name: "store 100 KiB, MinIO", unit: "object"}
	ours := row{name: "pools, store and code 100 KiB", unit: "object"}
	for round := range *rounds {
		few := objects{bucket, fmt.Sprint("stored", round), 100, 100 * kib}
		many := objects{bucket, few.prefix, 1000, few.size}
		reference := minio.measureRequests(b, 16, few.count, minio.put(few))
		spent := c.measure(b, many.count, func() {
			c.fill(b, many)
			c.encode(b)
		})
		theirs.add(b, reference, requestRate(reference))
		ours.add(b, spent, figure{"%.3f of MinIO's head time", spent.headMillis() / reference.headMillis()})
	}
}

func benchmarkPoolRebuild(b *testing.B, name string, objectBytes int64) {
	r := &repairs{cluster: startPools(b), name: "pools-" + name, pooled: true}
	totalBytes := int64(len(r.disks())**diskMiB*mib) * 2 / 3
	r.stored = objects{bucket, "stored", int(totalBytes / objectBytes), objectBytes}
	r.hot = objects{bucket, "hot", 30, kib}
	r.fill(b, r.stored)
	r.encode(b)
	r.fill(b, r.hot)
	r.replaceDisks(b, light)
	r.verify(b, r.stored)
}

// benchmarkFlash measures the records and indexes that stay in the main pool once objects are erasure-coded.
func benchmarkFlash(b *testing.B) {
	for _, stored := range []objects{{bucket, "photos/2030/small", 10_000, 4 * kib}, {bucket, "photos/2030/medium", 3000, 100 * kib}, {bucket, "photos/2030/large", 150, 4 * mib}} {
		b.Run(fmt.Sprint(stored.size/kib, "KiB"), func(b *testing.B) {
			c := startPools(b)
			flashBytes := func() int64 {
				c.encode(b)
				c.reboot(b) // flushes the indexes
				m := c.metrics(b)
				return m.sum("ais_store_live_bytes") + m.sum("ais_store_index_bytes")
			}
			r := row{name: fmt.Sprintf("pools, flash for objects of %d KiB", stored.size/kib), unit: "object"}
			before := flashBytes()
			for round := range *rounds {
				c.fill(b, objects{bucket, fmt.Sprint(stored.prefix, round), stored.count, stored.size})
				perObject := float64(flashBytes()-before) / float64((round+1)*stored.count)
				r.add(b, cost{units: 1}, figure{"%.0f bytes", perObject}, figure{"%.2f GB for each TB", 1000 * perObject / float64(stored.size)})
			}
		})
	}
}
