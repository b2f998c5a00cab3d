package harddisk

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais/test/hdd"
)

// pair is ais and MinIO on equal disks.
type pair struct{ ais, minio *server }

func onOneDisk(b *testing.B) pair {
	return pair{startCluster(b, 1, 1, oneCopy).server, startMinIO(b, 1)}
}

func (p pair) both(do func(*server)) {
	do(p.ais)
	do(p.minio)
}

// compare measures the two servers in turn, and prints a row for each.
func (p pair) compare(b *testing.B, name string, rate func(cost) figure, measure func(s *server, round int) cost) {
	minio := row{name: name + ", MinIO", unit: "request"}
	ais := row{name: name + ", ais", unit: "request"}
	for round := range *rounds {
		theirs := measure(p.minio, round)
		ours := measure(p.ais, round)
		minio.add(b, theirs, rate(theirs))
		ais.add(b, ours, rate(ours),
			figure{"%.2f of MinIO's rate", ours.perSecond() / theirs.perSecond()},
			figure{"%.2f of its head time", ours.headMillis() / theirs.headMillis()})
	}
}

func requestRate(c cost) figure { return figure{"%.1f/s", c.perSecond()} }

func byteRate(unitBytes int64) func(cost) figure {
	return func(c cost) figure { return figure{"%.1f MB/s", c.perSecond() * float64(unitBytes) / 1e6} }
}

// warmUp has a server create its first volumes and directories.
func warmUp(t testing.TB, s *server) {
	s.fill(t, objects{bucket, "warm-small", 8 * len(s.disks()), kib})
	s.fill(t, objects{bucket, "warm-large", 8 * len(s.disks()), 200 * kib})
}

func benchmarkDownload(b *testing.B) {
	p := onOneDisk(b)
	large := objects{bucket, "large", 6, 64 * mib}
	// Healthy disks make the uploads overlap, which decides where their bytes are stored.
	p.both(func(s *server) { s.measureRequests(b, 4, large.count, s.put(large)) })
	p.compare(b, "cold GET 64 MiB x6", byteRate(large.size), func(s *server, _ int) cost {
		return s.measureRequests(b, large.count, large.count, s.get(large))
	})
}

func benchmarkLargePut(b *testing.B) {
	compare := func(b *testing.B, layout string, p pair) {
		p.both(func(s *server) { warmUp(b, s) })
		p.compare(b, "PUT 64 MiB x4, "+layout, byteRate(64*mib), func(s *server, round int) cost {
			large := objects{bucket, fmt.Sprint("large", round), 4, 64 * mib}
			return s.measureRequests(b, large.count, large.count, s.put(large))
		})
	}
	b.Run("one-disk", func(b *testing.B) { compare(b, "one disk", onOneDisk(b)) })
	b.Run("ec", func(b *testing.B) { compare(b, coded, pair{startCluster(b, 3, 2, coded).server, startMinIO(b, 6)}) })
}

func benchmarkPart(b *testing.B) {
	c := startCluster(b, 3, 2, twoCopies)
	c.ais(b, "bucket", "create", "coded", "--policy", coded)
	must(b, c.settle(b.Context()))
	warmUp(b, c.server)
	upload := func(bucket string) cost {
		putPart, err := c.beginUpload(bucket)
		must(b, err)
		return c.measureRequests(b, 10, 20, putPart)
	}
	copiesRow := row{name: "part 8 MiB x10, " + twoCopies, unit: "part"}
	shardsRow := row{name: "part 8 MiB x10, " + coded, unit: "part"}
	rate := byteRate(8 * mib)
	for range *rounds {
		copies := upload(bucket)
		shards := upload("coded")
		copiesRow.add(b, copies, rate(copies))
		shardsRow.add(b, shards, rate(shards), figure{"%.2f of the head time of " + twoCopies, shards.headMillis() / copies.headMillis()})
	}
}

// benchmarkCoding measures the ec job alone.
func benchmarkCoding(b *testing.B) {
	c := startCluster(b, 3, 2, coded)
	r := row{name: "code 1 MiB, " + coded, unit: "object"}
	for round := range *rounds {
		stored := objects{bucket, fmt.Sprint("stored", round), 150, mib}
		c.fill(b, stored)
		spent := c.measure(b, stored.count, func() { c.ais(b, "start", "ec", bucket, "--progress") })
		r.add(b, spent, byteRate(mib)(spent))
	}
}

func benchmarkSmall(b *testing.B) {
	p := onOneDisk(b)
	stored := objects{bucket, "stored", 600, 100 * kib}
	p.both(func(s *server) { s.fill(b, stored) })
	batch := func(round int) objects { return objects{bucket, fmt.Sprint("batch", round), 128, 4 * kib} }

	p.compare(b, "PUT 4 KiB x1", requestRate, func(s *server, round int) cost {
		single := objects{bucket, fmt.Sprint("single", round), 16, 4 * kib}
		return s.measureRequests(b, 1, single.count, s.put(single))
	})
	p.compare(b, "PUT 4 KiB x32", requestRate, func(s *server, round int) cost {
		return s.measureRequests(b, 32, batch(round).count, s.put(batch(round)))
	})
	p.both(func(s *server) { s.reboot(b) })
	p.compare(b, "cold GET 100 KiB x8", requestRate, func(s *server, round int) cost {
		const requests = 64
		get := shuffled(stored.count, s.get(stored))
		return s.measureRequests(b, 8, requests, func(i int) error { return get(round*requests + i) })
	})
	p.compare(b, "cold LIST of 128 keys", requestRate, func(s *server, round int) cost {
		return s.measureRequests(b, 1, 1, s.list(batch(round)))
	})
	p.compare(b, "DELETE x32", requestRate, func(s *server, round int) cost {
		return s.measureRequests(b, 32, batch(round).count, s.delete(batch(round)))
	})
}

func benchmarkStart(b *testing.B) {
	const sealingBytes = 1700 * kib // with these settings, such an object seals a volume
	c := startCluster(b, 1, 1, oneCopy, "volume.size=16MiB", "volume.seal_at=10%")
	for _, added := range []int{15, 135} {
		startLoad(1, added, c.put(objects{bucket, fmt.Sprint(added), added, sealingBytes})).wait(b)
		r := row{name: fmt.Sprintf("start with %d volumes", c.metrics(b).sum("ais_store_volumes")), unit: "start"}
		for range *rounds {
			c.shutDown(b)
			spent := c.measure(b, 1, func() { c.start(b, c.nodes...) })
			r.add(b, spent, figure{"ready after %.1f s", spent.elapsed.Seconds()})
		}
	}
}

func benchmarkSickDisk(b *testing.B) {
	const (
		slowness = 8
		clients  = 16
		period   = 1500 * time.Millisecond
	)
	c := startCluster(b, 3, 2, twoCopies)
	stored := objects{bucket, "stored", 2000, 100 * kib}
	c.fill(b, stored)
	c.dropCaches(b)
	defer hdd.KeepCold(b, c.disks()...)()
	loads := []struct {
		name string
		send request
		lead time.Duration // before the sick rounds
	}{
		{"cold GET 100 KiB x16", shuffled(stored.count, c.get(stored)), 2 * period},
		{"PUT 16 KiB x16", c.put(objects{bucket, "new", endless, 16 * kib}), time.Minute}, // the disk is bypassed by then
	}
	observe := func(send request, lead time.Duration) (costs []cost) {
		l := startLoad(clients, endless, send)
		defer l.stop(b)
		l.rampUp(b)
		<-time.After(lead)
		for range *rounds {
			costs = append(costs, c.observe(b, l, period))
		}
		return costs
	}

	// The healthy rounds come first, because the cluster may remember a sick disk.
	c.setSlowness(b, hdd.Healthy)
	var healthy [][]cost
	for _, l := range loads {
		healthy = append(healthy, observe(l.send, 0))
	}
	c.rack.SetSlowness(b, slowness, c.disks()[3])
	for i, l := range loads {
		r := row{name: l.name + ", one sick disk", unit: "request"}
		for round, sick := range observe(l.send, l.lead) {
			before := healthy[i][round].perSecond()
			r.add(b, sick, requestRate(sick), figure{"healthy %.1f/s", before},
				figure{"clients keep %.0f %%", 100 * sick.perSecond() / before},
				figure{"%.0f disks in service", float64(c.metrics(b).sum("ais_mountpath_serving"))})
		}
	}
}
