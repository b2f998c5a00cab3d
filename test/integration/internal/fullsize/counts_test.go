package fullsize

import (
	"slices"
	"syscall"
	"testing"
	"time"
)

// count is a number of bytes that must not grow with the data.
type count struct {
	name  string
	limit float64
	take  func(t testing.TB, c *cluster) float64
}

var counts = []count{
	{"heap outside the caches", steady, leastHeap},
	{"allocated for a scrape", steady, allocatedFor(func(testing.TB, *cluster) {})},
	{"allocated for /healthz", steady, allocatedFor(probing("/healthz"))},
	{"allocated for /readyz", steady, allocatedFor(probing("/readyz"))},
	{"allocated while idle", steady, allocatedFor(idling)},
	{"allocated for the status", steady, allocatedFor(askingStatus)},
	{"allocated for ok-to-stop", onEvent, allocatedFor(askingToStop)},
	{"sent while idle", steady, sentFor(idling)},
	{"sent for the status", steady, sentFor(askingStatus)},
	{"sent for ok-to-stop", onEvent, sentFor(askingToStop)},
}

// A busy machine must not fail this test. It can only add upkeep to a count, and does so in both clusters. So the lowest
// sample of the larger cluster is compared with the median of the smaller one, and a miss gets further samples.
func TestWorkDoesNotGrowWithTheData(t *testing.T) {
	const (
		sets         = 6_000
		samplesLeast = 2
		samplesMost  = 25
	)
	smaller, smallerData := startCounted(t, sets/10)
	larger, largerData := startCounted(t, sets)
	for _, counted := range counts {
		var few, many []float64
		ratio := func() float64 { return slices.Min(many) / median(few) }
		for len(many) < samplesLeast || len(many) < samplesMost && ratio() > counted.limit {
			few = append(few, counted.take(t, smaller))
			many = append(many, counted.take(t, larger))
		}
		t.Logf("%s: %.0f and %.0f bytes, in %d samples", counted.name, median(few), slices.Min(many), len(many))
		if median(few) == 0 || ratio() > counted.limit {
			t.Errorf("%s: got %.2f times the bytes for ten times the data, want at most %v", counted.name, ratio(), counted.limit)
		}
	}
	smaller.checkUntouched(t, smallerData)
	larger.checkUntouched(t, largerData)
}

// startCounted returns three nodes, of which two have been down. That adds megabytes of state for the slots, whatever
// they hold. It happens by chance on a busy machine, so it must happen in both clusters.
func startCounted(t *testing.T, sets int) (*cluster, population) {
	const slots = 256
	c := startCluster(t, program(t), 3, "ec=2+1")
	p := c.populate(t, c.program, slots, func(g *generator) { shapes{coded: []string{"small", "large", "parts"}}.generate(g, sets) })
	for _, n := range []*node{c.last(), c.nodes[1]} {
		stop(syscall.SIGKILL, n)
		c.awaitDown(t, n)
		c.start(t, n)
		c.awaitSettled(t)
	}
	c.awaitInSync(t)
	return c, p
}

// leastHeap is that of the node with the least state for its slots. All nodes have the same amount of data.
func leastHeap(t testing.TB, c *cluster) float64 {
	var heaps []float64
	for _, n := range c.nodes {
		heaps = append(heaps, c.heap(t, n).rest)
	}
	return slices.Min(heaps)
}

// activity involves all nodes alike, since any of them may be the primary.
type activity func(t testing.TB, c *cluster)

// allocatedFor counts what the nodes allocate for an activity, and for the scrapes that read the counter.
func allocatedFor(do activity) func(testing.TB, *cluster) float64 {
	return func(t testing.TB, c *cluster) float64 {
		before := c.metrics(t, c.nodes...)
		do(t, c)
		return c.metrics(t, c.nodes...).since(t, before, "go_memstats_alloc_bytes_total")
	}
}

func sentFor(do activity) func(testing.TB, *cluster) float64 {
	return func(t testing.TB, c *cluster) float64 {
		return float64(c.measure(t, func() { do(t, c) }).traffic)
	}
}

func probing(path string) activity {
	return func(t testing.TB, c *cluster) {
		for i := range 20 * len(c.nodes) {
			c.await(t, path, func() error {
				_, err := c.fetch(c.nodes[i%len(c.nodes)].admin(path))
				return err
			})
		}
	}
}

func idling(testing.TB, *cluster) { <-time.After(time.Second / 2) }

func askingStatus(t testing.TB, c *cluster) {
	for _, n := range c.nodes {
		c.await(t, "the status", func() error { return c.status(t, n) })
	}
}

func askingToStop(t testing.TB, c *cluster) {
	for _, n := range c.nodes {
		c.await(t, "ok-to-stop", func() error { return c.okToStop(t, n) })
	}
}
