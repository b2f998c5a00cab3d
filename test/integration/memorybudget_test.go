package integration

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/internal/flow"
)

// BenchmarkMemoryBudget reports the peak resident memory of three nodes with four disks and a budget of 384 MiB each. For
// 15 seconds, one node gets small PUTs, 128 large PUTs, 128 large GETs, and 1,000 clients that stall in the middle of an
// upload or a download. The third node joins meanwhile. It fails if a node exceeds its budget or does not recover.
func BenchmarkMemoryBudget(b *testing.B) {
	const budget, disks, large, duration = 384 << 20, 4, 8 << 20, 15 * time.Second
	f := &fleet{t: b, whole: b, ids: map[*node]string{}}
	var nodes []*node
	for i := range 3 {
		n := f.layOut()
		n.args = append(n.args, "--memory", fmt.Sprint(budget), "--allow-shared-filesystem")
		for d := range disks {
			n.args = append(n.args, "--mountpath", filepath.Join(n.dir, fmt.Sprint("disk", d)))
		}
		if nodes = append(nodes, n); i < 2 {
			n.start()
		}
	}
	plan := func(op bench.Operation, prefix string, size, keys int64, conns int) bench.Plan {
		p := benchPlan(nodes[0])
		p.Op, p.Prefix, p.Size, p.Keys, p.Conns, p.Warmup, p.Duration = op, prefix, size, keys, conns, 0, duration
		p.ErrorMax = 1 << 30 // 503 is the back-pressure
		return p
	}
	settle := func() {
		if _, err := runAIS(b.Context(), nodes[0], nil, "wait", "rebalance"); err != nil {
			b.Fatal(err)
		}
	}
	settle()
	verified := plan(bench.Get, "read-", large, 32, 4)
	verified.Prepare, verified.Verify, verified.Duration, verified.ErrorMax = true, true, time.Second, 0
	runBench(b, verified)
	verified.Prepare = false

	var stalled []*http.Request
	for i, c := 0, restClient(b, nodes[0]); i < 1000; i++ {
		method, key := http.MethodGet, fmt.Sprintf("read-%010d", i/2%32)
		if i%2 == 1 {
			method, key = http.MethodPut, fmt.Sprint("stalled-", i)
		}
		url, err := c.Presign(b.Context(), verified.Bucket, key, client.PresignOptions{Method: method, Life: time.Hour})
		if err != nil {
			b.Fatal(err)
		}
		req, err := http.NewRequest(method, url, nil)
		if err != nil {
			b.Fatal(err)
		}
		stalled = append(stalled, req)
	}

	var served, failed atomic.Int64
	for b.Loop() {
		var loads sync.WaitGroup
		for _, p := range []bench.Plan{plan(bench.Put, "small-", 4<<10, 1<<30, 32), plan(bench.Put, "large-", large, 256, 128), plan(bench.Get, "read-", large, 32, 128)} {
			loads.Go(func() {
				r, err := bench.Run(b.Context(), p)
				if err != nil {
					b.Error(err)
					return
				}
				b.Logf("%s of %s: %d served, %d failed; the first: %s", p.Op, bench.Bytes(p.Size), r.Operations, r.Failed, r.FirstError)
				served.Add(r.Operations)
				failed.Add(r.Failed)
			})
		}
		stalling, cancel := context.WithTimeout(b.Context(), duration)
		for i, req := range stalled {
			if flow.Sleep(stalling, duration/2000) == nil {
				loads.Go(func() { stallTransfer(stalling, req) })
			}
			if i == 100 && nodes[2].cmd == nil {
				nodes[2].launch()
			}
		}
		loads.Wait()
		cancel()
	}
	nodes[2].awaitReady()
	settle()
	runBench(b, verified)
	b.ReportMetric(float64(served.Load()), "served")
	b.ReportMetric(float64(failed.Load()), "refused")
	b.ReportMetric(budget>>20, "budget-MiB")
	for i, n := range nodes {
		peak := n.peakMemory()
		b.Logf("node %d refused %.0f requests for memory", i, n.counter("ais_memory_refused_requests_total"))
		if b.ReportMetric(float64(peak>>20), fmt.Sprintf("node%d-peak-MiB", i)); peak > budget {
			b.Errorf("node %d peaked at %d MiB, over its budget of %d MiB", i, peak>>20, budget>>20)
		}
	}
}

// stallTransfer begins an upload or a download, and does not continue until ctx ends. The node may refuse it.
func stallTransfer(ctx context.Context, req *http.Request) {
	if req = req.WithContext(ctx); req.Method == http.MethodPut {
		rest, w := io.Pipe()
		context.AfterFunc(ctx, func() { _ = w.CloseWithError(ctx.Err()) })
		req.Body, req.ContentLength = io.NopCloser(io.MultiReader(io.LimitReader(endless{}, 1<<20), rest)), 8<<20
	}
	if resp, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(req); err == nil {
		<-ctx.Done()
		_ = resp.Body.Close() // the transfer is abandoned
	}
}

type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

// TestIndexDirAndMemorySettings follows a node through a switch of index-dir, with the offline commands.
func TestIndexDirAndMemorySettings(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	p := benchPlan(n)
	p.Keys, p.Prepare, p.Verify, p.Warmup, p.Duration = 50, true, true, 0, 0
	runBench(t, p)
	p.Prepare, p.PIDs = false, nil
	restart := func(wantSeparate float64, env ...string) {
		t.Helper()
		n.env = env
		n.start()
		runBench(t, p)
		if got := n.counter("ais_store_index_separate"); got != wantSeparate {
			t.Errorf("with %v: ais_store_index_separate is %v, want %v", env, got, wantSeparate)
		}
	}
	n.kill()
	fast := filepath.Join(n.dir, "fast")
	n.env = []string{"AIS_INDEX_DIR=" + fast}
	n.launch()
	if <-n.ended; n.cmd.ProcessState.Success() || !strings.Contains(n.logText(), "mount its device") {
		t.Fatalf("with a missing index-dir the node ended with %v", n.cmd.ProcessState)
	}
	if err := os.Mkdir(fast, 0o700); err != nil {
		t.Fatal(err)
	}
	restart(1, "AIS_INDEX_DIR="+fast, "AIS_MEMORY=300MiB")
	if got := n.counter("ais_memory_budget_bytes"); got != 300<<20 {
		t.Errorf("ais_memory_budget_bytes is %v, want 300 MiB", got)
	}
	if got := n.counter("go_gc_gomemlimit_bytes"); got < 200<<20 || got >= 300<<20 {
		t.Errorf("the Go runtime's limit is %v, want somewhat under 300 MiB", got)
	}
	n.stop()
	for _, verb := range []string{"check", "rebuild"} {
		if _, err := runAIS(t.Context(), n, nil, "volume", verb, "--dir", filepath.Join(n.dir, "data")); err != nil {
			t.Fatal(err)
		}
		if tables, _ := filepath.Glob(filepath.Join(fast, "*", "*", "index", "*.sst")); len(tables) == 0 {
			t.Errorf("volume %s moved the index", verb)
		}
	}
	restart(0, "GOMEMLIMIT=400MiB")
	if got := n.counter("ais_memory_budget_bytes"); got != 400<<20 {
		t.Errorf("ais_memory_budget_bytes is %v, want GOMEMLIMIT", got)
	}
}
