package integration

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/bench"
)

// batchRig is three nodes, of which the first takes all requests.
type batchRig struct {
	*fleet
	root  *raw
	token string
}

const batchBucket = "bench"

func startBatchRig(b *testing.B) *batchRig {
	r := &batchRig{fleet: startFleet(b, 3)}
	r.awaitSettled(agreeMax)
	r.root = newRaw(r.nodes[0])
	r.root.want(b, http.StatusCreated, batchBucket, `POST /v1/buckets {"name": "@", "policy": "copies=2"}`)
	var token client.Token
	if err := r.root.rest(b.Context(), "POST", "/v1/tokens", struct{}{}, &token); err != nil {
		b.Fatal(err)
	}
	r.token = token.Token
	return r
}

// plan returns the load generator's GETs of objects that it has stored, and those objects as entries.
func (r *batchRig) plan(b *testing.B, size, keys int64) (p bench.Plan, entries []client.BatchEntry) {
	p = benchPlan(r.nodes[0])
	p.Bucket, p.Prefix, p.Size, p.Keys, p.Duration, p.Prepare = batchBucket, fmt.Sprint(size, "-"), size, keys, time.Second, true
	for _, n := range r.nodes[1:] {
		p.PIDs = append(p.PIDs, n.cmd.Process.Pid)
	}
	runBench(b, p)
	p.Prepare = false
	for _, name := range names(r.root.list(b, batchBucket, false, 1000)) {
		if strings.HasPrefix(name, p.Prefix) {
			entries = append(entries, client.BatchEntry{Bucket: batchBucket, Key: name})
		}
	}
	return p, entries
}

// cpuMicros returns the CPU time that all nodes spend while workers goroutines call do, count times in all.
func (r *batchRig) cpuMicros(b *testing.B, workers, count int, do func(i int) error) (micros float64) {
	clock := func() (sum float64) {
		for _, n := range r.nodes {
			var t unix.Timespec
			if err := unix.ClockGettime(int32(^n.cmd.Process.Pid<<3|2), &t); err != nil { // the CPU clock of that process
				b.Fatal(err)
			}
			sum += float64(t.Nano()) / 1e3
		}
		return sum
	}
	before := clock()
	var running sync.WaitGroup
	for first := range workers {
		running.Go(func() {
			for i := first; i < count && !b.Failed(); i += workers {
				if err := do(i); err != nil {
					b.Error(err)
				}
			}
		})
	}
	running.Wait()
	return clock() - before
}

// drainReply sends a request, and reads a successful reply of at least so many bytes.
func drainReply(b *testing.B, c *raw, k call, bytes int64) error {
	reply, err := c.send(b.Context(), k)
	if err != nil {
		return err
	}
	defer func() { _ = reply.Body.Close() }()
	if n, err := io.Copy(io.Discard, reply.Body); err != nil || reply.StatusCode != http.StatusOK || n < bytes {
		return fmt.Errorf("%s: got %s, %d of %d bytes, %v", k.path, reply.Status, n, bytes, err)
	}
	return nil
}

func (r *batchRig) batch(b *testing.B, entries []client.BatchEntry, size int64) error {
	body, err := json.Marshal(client.BatchRequest{Entries: entries})
	if err != nil {
		return err
	}
	return drainReply(b, r.root, call{method: "POST", path: "/v1/batch", body: body}, size*int64(len(entries)))
}

// BenchmarkBatchPython compares batches of 128 with boto3's GETs in one Python process.
func BenchmarkBatchPython(b *testing.B) {
	python, r := requireProgram(b, "../../bin/_tools/clients/bin/python"), startBatchRig(b)
	for _, row := range []struct {
		size  int64
		least float64
	}{{4 << 10, 20}, {100 << 10, 5}} {
		b.Run(fmt.Sprint(row.size>>10, "KiB"), func(b *testing.B) {
			p, _ := r.plan(b, row.size, 512)
			cmd := exec.CommandContext(b.Context(), python, "testdata/batch_bench.py", r.root.url, rootKey, rootSecret, r.token, batchBucket, p.Prefix)
			cmd.Env, cmd.Stderr = programEnvironment(python), os.Stderr
			var cost map[string]float64
			if out, err := cmd.Output(); err != nil || json.Unmarshal(out, &cost) != nil {
				b.Fatalf("%v: %s", err, out)
			}
			ratio := cost["singly_wall"] / cost["batched_wall"]
			b.ReportMetric(1/cost["singly_wall"], "GETs/s")
			b.ReportMetric(1/cost["batched_wall"], "batched/s")
			b.ReportMetric(cost["singly_cpu"]/cost["batched_cpu"], "client-CPU-ratio")
			if b.ReportMetric(ratio, "ratio"); ratio < row.least {
				b.Errorf("batches read %.1f times as many objects a second, want at least %v; seconds for each: %v", ratio, row.least, cost)
			}
		})
	}
}

// BenchmarkBatchServerCPU compares the CPU time of all nodes for an object of 4 KiB, in batches of 128 and in single GETs.
func BenchmarkBatchServerCPU(b *testing.B) {
	const rounds, batches, each = 5, 400, 128
	r := startBatchRig(b)
	p, entries := r.plan(b, 4<<10, 16*each)
	var single, batched float64
	for range rounds {
		single += runBench(b, p).ServerCPUPerOp / rounds
		batched += r.cpuMicros(b, p.Conns, batches, func(i int) error { return r.batch(b, entries[i%16*each:][:each], p.Size) }) / (rounds * batches * each)
	}
	b.ReportMetric(single, "µs/GET")
	b.ReportMetric(batched, "µs/entry")
	if b.ReportMetric(batched/single, "ratio"); batched > single/4 {
		b.Errorf("an entry takes %.1f µs and a GET %.1f, want at most a quarter", batched, single)
	}
}

// BenchmarkBatchMemory compares the peak resident memory of all nodes during a batch, and during one ten times as large.
func BenchmarkBatchMemory(b *testing.B) {
	r := startBatchRig(b)
	entries := map[int64][]client.BatchEntry{}
	for size, keys := range map[int64]int64{100 << 10: 100, 1000 << 10: 20, 10_000 << 10: 4} {
		_, entries[size] = r.plan(b, size, keys)
	}
	peak := func(size int64, count int) (mib float64) {
		for _, n := range r.nodes {
			if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", n.cmd.Process.Pid), []byte("5"), 0); err != nil { // resets the peak
				b.Fatal(err)
			}
		}
		if err := r.batch(b, slices.Repeat(entries[size], count)[:count], size); err != nil {
			b.Fatal(err)
		}
		for _, n := range r.nodes {
			mib += float64(n.peakMemory()) / (1 << 20)
		}
		return mib
	}
	for _, row := range []struct {
		name   string
		sizes  [2]int64
		counts [2]int
	}{
		{"entries", [2]int64{100 << 10, 100 << 10}, [2]int{1000, 10_000}},
		{"bytes", [2]int64{100 << 10, 1000 << 10}, [2]int{1000, 1000}},
		{"large-bytes", [2]int64{1000 << 10, 10_000 << 10}, [2]int{100, 100}},
	} {
		small, large := peak(row.sizes[0], row.counts[0]), peak(row.sizes[1], row.counts[1])
		b.ReportMetric(large-small, "more-MiB-at-10x-"+row.name)
		if b.ReportMetric(large/small, "ratio-at-10x-"+row.name); large > 1.2*small {
			b.Errorf("ten times the %s: the nodes take %.0f MiB instead of %.0f", row.name, large, small)
		}
	}
}

// BenchmarkBatchMember compares the CPU time for a member of a 1 GiB tar with that for an object of its size. Both are
// read over REST from a node that stores them.
func BenchmarkBatchMember(b *testing.B) {
	r := startBatchRig(b)
	sizes := []int64{4 << 10, 100 << 10, 1 << 20}
	const perSize = 1 << 30 / (1128 << 10)
	var members []value
	for i := range (perSize + 1) * len(sizes) {
		members = append(members, value{key: strconv.Itoa(i), size: sizes[i%len(sizes)]})
	}
	shard, writer := io.Pipe()
	go func() { writer.CloseWithError(writeShard(writer, members)) }()
	if _, err := batchClient(b, r.root).Put(b.Context(), batchBucket, "shard.tar", shard, -1, nil); err != nil {
		b.Fatal(err)
	}
	isHome := func(c *raw, key string) bool { // others redirect
		got, err := c.do(b.Context(), call{method: "HEAD", path: "/v1/objects/" + batchBucket + "/" + key})
		return err == nil && got.status == http.StatusOK
	}
	home := r.root
	for _, n := range r.nodes {
		if c := newRaw(n); isHome(c, "shard.tar") {
			home = c
		}
	}
	member := func(i int) error {
		return drainReply(b, home, call{method: "GET", path: "/v1/objects/" + batchBucket + "/shard.tar", query: url.Values{"member": {members[i].key}}}, members[i].size)
	}
	b.ReportMetric(r.cpuMicros(b, 1, 1, member)/1000, "ms-first-read")
	for first, size := range sizes {
		const rounds, objects = 4, 32
		var keys []string
		for i := 0; len(keys) < objects; i++ {
			v := value{key: fmt.Sprint(size, "-", i), size: size}
			if r.root.putValue(b, batchBucket, v); isHome(home, v.key) {
				keys = append(keys, v.key)
			}
		}
		var ofObjects, ofMembers float64
		for range rounds {
			ofObjects += r.cpuMicros(b, 4, perSize, func(i int) error {
				return drainReply(b, home, call{method: "GET", path: "/v1/objects/" + batchBucket + "/" + keys[i%objects]}, size)
			})
			ofMembers += r.cpuMicros(b, 4, perSize, func(i int) error { return member(i*len(sizes) + first) })
		}
		if b.ReportMetric(ofMembers/ofObjects, fmt.Sprint("ratio-", size>>10, "KiB")); ofMembers > 2*ofObjects {
			b.Errorf("%d bytes: a member takes %.0f µs and an object %.0f, want at most twice", size, ofMembers/rounds/perSize, ofObjects/rounds/perSize)
		}
	}
}
