package harddisk

import (
	"math"
	"testing"
)

type bound struct{ seeks, flushes float64 }

// bounds are the most seeks and flushes that three nodes with three disks each may need, summed over the disks.
var bounds = map[string]bound{
	"rebuild, each MiB": {seeks: 19, flushes: 19},
	"PUT 4 KiB":         {seeks: 5, flushes: 4},
	"PUT 16 MiB":        {seeks: 14, flushes: 12},
	"coded part, 8 MiB": {seeks: 40, flushes: 36},
	"cold GET 16 MiB":   {seeks: 12, flushes: 0},
	"cold GET 100 KiB":  {seeks: 2, flushes: 0},
}

const (
	samples = 5 // of each request
	// timersPerSecond is more seeks, and more flushes, than the timers of ais and XFS cause.
	timersPerSecond = 8
)

// A slow machine must not raise a count. So the probes are off, requests go one at a time, the cheapest of several
// samples counts, and the remaining timers get an allowance.
func TestCounts(t *testing.T) {
	c := startCluster(t, 3, 3, twoCopies, "mountpath.probe=1h", "cluster.lease=1m")
	small := objects{bucket, "small", 900, 100 * kib}
	c.fill(t, small)
	check(t, "rebuild, each MiB", countRebuild(t, c))
	c.verify(t, small)

	c.ais(t, "bucket", "create", "coded", "--policy", coded)
	must(t, c.settle(t.Context()))
	warmUp(t, c.server)
	large := objects{bucket, "large", samples, 16 * mib}
	putPart, err := c.beginUpload("coded")
	must(t, err)
	warm := func(testing.TB) {}

	check(t, "PUT 4 KiB", cheapest(t, c, warm, c.put(objects{bucket, "tiny", samples, 4 * kib})))
	check(t, "PUT 16 MiB", cheapest(t, c, warm, c.put(large)))
	check(t, "coded part, 8 MiB", cheapest(t, c, warm, putPart))
	check(t, "cold GET 16 MiB", cheapest(t, c, c.dropCaches, c.get(large)))
	check(t, "cold GET 100 KiB", cheapest(t, c, c.dropCaches, shuffled(small.count, c.get(small))))
	if c.metrics(t).sum("ais_coded_sets_striped_total") == 0 {
		t.Error("no part was coded on arrival")
	}
}

func cheapest(t *testing.T, c *cluster, prepare func(testing.TB), send request) bound {
	least := bound{seeks: math.Inf(1), flushes: math.Inf(1)}
	for i := range samples {
		prepare(t)
		spent := c.measure(t, 1, func() { must(t, send(i)) })
		if spent.Head == 0 {
			t.Fatal("a request did not reach a disk")
		}
		own := withoutTimers(spent)
		least.seeks = min(least.seeks, own.seeks)
		least.flushes = min(least.flushes, own.flushes)
	}
	return least
}

func countRebuild(t *testing.T, c *cluster) bound {
	before := c.metrics(t)
	c.dropCaches(t)
	written := c.counts(t).WrittenBytes
	spent := c.measure(t, 1, func() {
		c.fail(t, c.nodes[0], c.nodes[0].disks[0])
		await(t, "the rebuild to write", func() bool { return c.counts(t).WrittenBytes > written+noiseBytes })
		must(t, c.settle(t.Context()))
	})
	spent.units = float64(c.metrics(t).restoredSince(before)) / mib
	if spent.units < 1 {
		t.Fatalf("rebuilt %.1f MiB, want about 20", spent.units)
	}
	return withoutTimers(spent)
}

func withoutTimers(c cost) bound {
	allowance := math.Floor(timersPerSecond*c.elapsed.Seconds()) / c.units
	return bound{seeks: max(0, c.seeks()-allowance), flushes: max(0, c.flushes()-allowance)}
}

func check(t *testing.T, name string, got bound) {
	t.Helper()
	want := bounds[name]
	t.Logf("%s: got %.1f seeks and %.1f flushes, want at most %v and %v", name, got.seeks, got.flushes, want.seeks, want.flushes)
	if got.seeks > want.seeks || got.flushes > want.flushes {
		t.Errorf("%s is above its bound", name)
	}
}
