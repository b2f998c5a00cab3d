package integration

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/internal/flow"
)

// The objects are a quarter each of 4, 8, 12 and 16 KiB, with two copies.
const (
	moveBucket = "bench"
	moveSizes  = 4
)

// BenchmarkMoveSpeed compares a rebalance from three nodes to four, and a resilver from one disk to two, with those of
// the first release.
func BenchmarkMoveSpeed(b *testing.B) {
	const objects, speedupMin = 100_000, 4
	release := buildSource(b, extractRelease(b, releasedCommits(b)[0]))
	var rebalance, resilver, cpu [2]float64
	for b.Loop() {
		for i, bin := range []string{release, program} {
			c := startMoveCluster(b, bin, objects)
			before := c.cpuSeconds()
			rebalance[i] += secondsOf(c.rebalance)
			cpu[i] += c.cpuSeconds() - before
			c.calm()
			resilver[i] += secondsOf(c.resilver)
			b.Logf("%s: rebalance %.1f s with %.1f s of CPU, resilver %.1f s", []string{"release", "this build"}[i], rebalance[i], cpu[i], resilver[i])
			c.end()
		}
	}
	b.ReportMetric(rebalance[0]/rebalance[1], "rebalance-speedup")
	b.ReportMetric(cpu[0]/cpu[1], "rebalance-cpu-saving")
	b.ReportMetric(resilver[0]/resilver[1], "resilver-speedup")
	if got := rebalance[0] / rebalance[1]; got < speedupMin {
		b.Errorf("the rebalance is %.2f times as fast as that of the release, want at least %d", got, speedupMin)
	}
}

// BenchmarkMoveLatency compares the clients' p99 during a join and a resilver with that before both, and the rate of each
// with that in an equal cluster without clients, where nothing paces it. It judges the medians of its rounds,
// except the p99 of the join: see BenchmarkMovedSlot.
func BenchmarkMoveLatency(b *testing.B) { measureMoveLatency(b, 30_000) }

// BenchmarkLongJoin has more data, so that the changes of the map are a smaller part of the time.
func BenchmarkLongJoin(b *testing.B) { measureMoveLatency(b, 120_000) }

func measureMoveLatency(b *testing.B, objects int) {
	const slowdownMax, rateMin = 7, 1.0 / 3
	slowdowns := map[string]moveRounds{"join": {}, "resilver": {}}
	rates := moveRounds{}
	for b.Loop() {
		alone := timeMovesAlone(b, objects)
		c := startMoveCluster(b, program, objects)
		clients := []*raw{newRaw(c.nodes[0]), newRaw(c.nodes[1]), newRaw(c.nodes[2])}
		load := func(while func()) map[string][]sample { return steadyLoad(b, clients, objects, while) }
		load(c.calm) // opens the connections
		idle := func() { _ = flow.Sleep(b.Context(), 6*time.Second) }
		before := load(idle)
		measure := func(name string, move func()) {
			var seconds float64
			during := load(func() { seconds = secondsOf(move) })
			rates.add(name+"-rate-ratio", alone[name]/seconds)
			b.Logf("%s: %.1f s, and %.1f s without clients", name, seconds, alone[name])
			for _, method := range []string{http.MethodGet, http.MethodPut} {
				was := p99Of(before[method])
				is := p99Of(during[method])
				slowdowns[name].add(name+"-"+method+"-p99-ratio", float64(is)/float64(was))
				b.Logf("%s p99 %v, idle %v; slowest of each half second, in ms: %v", method, is, was, timeline(during[method]))
			}
		}
		measure("join", c.rebalance)
		load(c.calm)
		idle() // the old nodes drop what they have given away
		measure("resilver", c.resilver)
		c.audited(hangMax, c.nodes[0], false)
		c.end()
	}
	slowdowns["join"].report(b, 0, math.Inf(1))
	slowdowns["resilver"].report(b, 0, slowdownMax)
	rates.report(b, rateMin, math.Inf(1))
}

// timeMovesAlone returns the seconds of a join and of a resilver without clients.
func timeMovesAlone(b *testing.B, objects int) map[string]float64 {
	c := startMoveCluster(b, program, objects)
	defer c.end()
	join := secondsOf(c.rebalance)
	c.calm()
	return map[string]float64{"join": join, "resilver": secondsOf(c.resilver)}
}

// moveRounds has the values of some metrics in each round.
type moveRounds map[string][]float64

func (r moveRounds) add(metric string, value float64) { r[metric] = append(r[metric], value) }

// report fails if a median is out of bounds.
func (r moveRounds) report(b *testing.B, least, most float64) {
	for _, metric := range slices.Sorted(maps.Keys(r)) {
		values := slices.Sorted(slices.Values(r[metric]))
		median := values[len(values)/2]
		b.ReportMetric(median, metric)
		b.Logf("%s: median %.2f of %.2f", metric, median, values)
		if median < least || median > most {
			b.Errorf("%s: want %.2f to %.2f", metric, least, most)
		}
	}
}

func secondsOf(run func()) float64 {
	began := time.Now()
	run()
	return time.Since(began).Seconds()
}

// moveCluster begins as three nodes with objects.
type moveCluster struct{ *fleet }

func startMoveCluster(b *testing.B, bin string, objects int) moveCluster {
	c := moveCluster{&fleet{t: b, whole: b, ids: map[*node]string{}}}
	for range 3 {
		n := c.layOut("--allow-shared-filesystem")
		n.bin = bin
		n.start()
	}
	c.agree(hangMax)
	c.awaitSettled(hangMax)
	c.benchmarkWithTwoCopies()
	newRaw(c.nodes[0]).makeBucket(b, moveBucket)
	c.calm()
	for size := 1; size <= moveSizes; size++ {
		p := bench.Default()
		p.Endpoint, p.AccessKey, p.SecretKey, p.Bucket = c.nodes[size%3].url(), rootKey, rootSecret, moveBucket
		p.Prefix, p.Size, p.Keys, p.Conns = fmt.Sprintf("s%d-", 4*size), int64(size)*4<<10, int64(objects/moveSizes), 128
		p.Op, p.Prepare, p.Warmup, p.Duration, p.ErrorMax = bench.Head, true, 0, time.Millisecond, 0
		if _, err := bench.Run(b.Context(), p); err != nil {
			b.Fatal(err)
		}
	}
	c.calm()
	return c
}

// calm lets the background work that follows a change end, which no status reports.
func (c moveCluster) calm() { _ = flow.Sleep(c.t.Context(), 2*time.Second) }

func (c moveCluster) cpuSeconds() (sum float64) {
	for _, n := range c.nodes {
		sum += cpuSeconds(c.t, n)
	}
	return sum
}

func (c moveCluster) end() {
	for _, n := range c.nodes {
		n.kill()
		n.forgetData()
	}
}

// rebalance lasts from the start of a fourth process until the map is settled.
func (c moveCluster) rebalance() {
	n := c.layOut("--allow-shared-filesystem")
	n.bin = c.nodes[0].bin
	n.start()
	client := newRaw(c.nodes[0])
	c.poll(func() bool {
		var jobs api.Xactions // as `ais wait rebalance` does: the status surveys all slots of all nodes
		if client.rest(c.t.Context(), "GET", "/v1/xactions?kind=rebalance", nil, &jobs) != nil || jobs.Map.Settled != jobs.Map.Version {
			return false
		}
		var state api.Cluster
		return client.rest(c.t.Context(), "GET", "/v1/cluster", nil, &state) == nil && len(state.Nodes) == 4 && state.Map.Settled == state.Map.Version &&
			!slices.ContainsFunc(state.Nodes, func(n api.Node) bool { return n.State != "alive" })
	})
}

// resilver gives the new node a second disk.
func (c moveCluster) resilver() {
	n := c.nodes[3]
	path := filepath.Join(n.dir, "second")
	if err := os.Mkdir(path, 0o700); err != nil {
		c.t.Fatal(err)
	}
	if err := newRaw(n).rest(c.t.Context(), "POST", "/v1/nodes/"+c.id(n)+"/mountpaths/"+string(api.AttachMountpath), api.MountpathChange{Path: path}, nil); err != nil {
		c.t.Fatal(err)
	}
	c.poll(func() bool {
		moving, err := c.moving(n)
		return err == nil && moving == 0
	})
}

// poll asks seldom enough not to load the cluster.
func (c moveCluster) poll(done func() bool) {
	ctx, cancel := context.WithTimeout(c.t.Context(), hangMax)
	defer cancel()
	for !done() {
		if err := flow.Sleep(ctx, 100*time.Millisecond); err != nil {
			c.t.Fatalf("the move has not ended: %v", err)
		}
	}
}

// sample is a request: when it was sent since the load began, and how long it took.
type sample struct{ at, took time.Duration }

func p99Of(samples []sample) time.Duration {
	var took []time.Duration
	for _, s := range samples {
		took = append(took, s.took)
	}
	return percentile(took, 99)
}

// timeline returns the longest latency of each half second, in milliseconds.
func timeline(samples []sample) (slowest []int64) {
	for _, s := range samples {
		i := int(s.at / (time.Second / 2))
		slowest = append(slowest, make([]int64, max(0, i+1-len(slowest)))...)
		slowest[i] = max(slowest[i], s.took.Milliseconds())
	}
	return slowest
}

// steadyLoad sends 500 requests a second while a function runs, and returns their latencies by method. One in five is
// a PUT of 4 KiB, and the others GET a random object. A request does not wait for earlier ones, so a stall counts in full.
// The first failure ends the load, or a machine that is too slow for it would never finish the move.
func steadyLoad(t testing.TB, clients []*raw, objects int, while func()) map[string][]sample {
	var mu sync.Mutex
	var all sync.WaitGroup
	latencies, body, start := map[string][]sample{}, make([]byte, 4<<10), time.Now()
	send := func(i int) {
		k := call{method: http.MethodGet, path: fmt.Sprintf("/%s/s%d-%010d", moveBucket, 4*(1+rand.IntN(moveSizes)), rand.IntN(objects/moveSizes))}
		if i%5 == 0 {
			k = call{method: http.MethodPut, path: fmt.Sprintf("/%s/new-%d", moveBucket, rand.Uint64()), body: body}
		}
		began := time.Now()
		r, err := clients[i%len(clients)].do(t.Context(), k)
		took := time.Since(began)
		if err != nil || r.status != http.StatusOK {
			t.Errorf("%s %s: %v, %v", k.method, k.path, r, err)
		}
		mu.Lock()
		defer mu.Unlock()
		latencies[k.method] = append(latencies[k.method], sample{began.Sub(start), took})
	}
	ctx, stop := context.WithCancel(t.Context())
	defer all.Wait()
	defer stop()
	all.Go(func() {
		const every = 2 * time.Millisecond
		for i := 0; !t.Failed() && flow.Sleep(ctx, time.Until(start.Add(time.Duration(i)*every))) == nil; i++ {
			all.Go(func() { send(i) })
		}
	})
	while()
	return latencies
}
