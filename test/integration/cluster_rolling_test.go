package integration

import (
	"context"
	"debug/buildinfo"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/flow"
)

// loader puts, gets and lists through all endpoints of a cluster, as a client does whose SDK sends a
// request once more, elsewhere, if it was refused with 503 or not at all.
type loader struct {
	nodes    []*raw
	bucket   string
	number   int
	requests atomic.Int64
	retries  atomic.Int64
	said     string // in the body of the newest answer
	strict   bool   // a 503 after holdTime counts as a try, too
}

// holdTime is how long a node works on a request or holds it before it gives up with 503. Whether a failover is
// shorter depends on the speed of the machine, so after a kill only the benchmarks count such an answer as a try.
// In a planned restart it always counts.
const holdTime = 10 * time.Second

// load is workers that work on a cluster.
type load struct {
	workers []*loader
	errs    chan error // of workers that have failed
	// stop ends the work, and gives what was counted and the first error.
	stop func() (requests, retries int64, err error)
}

// answered is how many requests have been answered so far.
func (l *load) answered() (n int64) {
	for _, w := range l.workers {
		n += w.requests.Load()
	}
	return n
}

// more waits until so many further requests have been answered.
func (l *load) more(t testing.TB, count int64) {
	t.Helper()
	want := l.answered() + count
	eventually(t, hangMax, fmt.Sprintf("%d requests are answered", want), func() error {
		if len(l.errs) > 0 {
			t.Fatalf("a request failed: %v", <-l.errs)
		}
		if got := l.answered(); got < want {
			return fmt.Errorf("%d are", got)
		}
		return nil
	})
}

// restart restarts a node once the map is settled, as the manual requires. The stop and the return may each fail a
// request once, so every worker finishes its request between the two.
func (l *load) restart(t testing.TB, f *fleet, n *node) {
	t.Helper()
	f.awaitSettled(hangMax)
	for _, change := range []func(){n.stop, n.start} {
		for _, w := range l.workers {
			(&load{workers: []*loader{w}, errs: l.errs}).more(t, 1)
		}
		change()
	}
}

// startLoad has workers work on the cluster.
func (f *fleet) startLoad(t testing.TB, bucket string, workers int) *load {
	ctx, cancel := context.WithCancel(t.Context())
	var working sync.WaitGroup
	errs := make(chan error, workers)
	all := make([]*loader, workers)
	for i := range all {
		w := &loader{bucket: bucket, number: i, strict: true}
		for j := range f.nodes {
			w.nodes = append(w.nodes, newRaw(f.nodes[(i+j)%len(f.nodes)]))
		}
		all[i] = w
		working.Go(func() {
			if err := w.run(ctx); err != nil {
				errs <- err
			}
		})
	}
	t.Cleanup(cancel)
	l := &load{workers: all, errs: errs}
	l.stop = func() (requests, retries int64, err error) {
		cancel()
		working.Wait()
		for _, w := range all {
			retries += w.retries.Load()
		}
		if len(errs) > 0 {
			err = <-errs
		}
		return l.answered(), retries, err
	}
	return l
}

func (w *loader) run(ctx context.Context) error {
	random := rand.New(rand.NewPCG(uint64(w.number), 1))
	var last []value
	for i := uint64(0); pace(ctx); i++ {
		v := value{fmt.Sprintf("w%d/%d", w.number, i%40), i, int64(random.IntN(200_000))}
		if err := w.twice(ctx, func(c *raw) (int, error) {
			r, err := c.do(ctx, call{method: "PUT", path: "/" + w.bucket + "/" + v.key, body: v.bytes()})
			w.said = string(r.body)
			return r.status, err
		}); err != nil {
			return fmt.Errorf("PUT %s: %w", v.key, err)
		}
		if last = append(last, v); len(last) > 40 {
			last = last[1:]
		}
		back := last[random.IntN(len(last))]
		if ctx.Err() != nil {
			return nil
		}
		if err := w.twice(ctx, func(c *raw) (int, error) { return w.get(ctx, c, back) }); err != nil {
			return fmt.Errorf("GET %s: %w", back.key, err)
		}
		if i%10 == 0 && ctx.Err() == nil {
			if err := w.twice(ctx, func(c *raw) (int, error) {
				r, err := c.do(ctx, call{method: "GET", path: "/" + w.bucket, query: map[string][]string{"list-type": {"2"}, "max-keys": {"50"}}})
				w.said = string(r.body)
				return r.status, err
			}); err != nil {
				return fmt.Errorf("list: %w", err)
			}
		}
	}
	return nil
}

func (w *loader) get(ctx context.Context, c *raw, v value) (int, error) {
	got, err := c.send(ctx, call{method: "GET", path: "/" + w.bucket + "/" + v.key})
	if err != nil {
		return 0, err
	}
	defer got.Body.Close()
	if got.StatusCode != http.StatusOK {
		return got.StatusCode, nil
	}
	return got.StatusCode, v.check(got.Body)
}

// twice sends a request, and a second time if it was answered with 503 or broken off. An endpoint that
// takes no connection is passed over, as a client does that knows several addresses.
func (w *loader) twice(ctx context.Context, send func(*raw) (int, error)) error {
	var story []string
	sent := 0
	for range 3 * len(w.nodes) {
		began := time.Now()
		w.said = ""
		status, err := send(w.nodes[0])
		if ctx.Err() != nil {
			return nil
		}
		if err == nil && status == http.StatusOK {
			w.requests.Add(1)
			return nil
		}
		story = append(story, fmt.Sprintf("%s: status %d after %v, error %v %q", w.nodes[0].url, status, time.Since(began).Round(time.Millisecond), err, w.said))
		w.nodes = append(w.nodes[1:], w.nodes[0])
		timedOut := status == http.StatusServiceUnavailable && time.Since(began) >= holdTime
		if errors.Is(err, syscall.ECONNREFUSED) || timedOut && !w.strict {
			continue
		}
		if sent++; sent == 2 || err == nil && status != http.StatusServiceUnavailable {
			break
		}
		w.retries.Add(1)
		if flow.Sleep(ctx, time.Duration(50+rand.IntN(100))*time.Millisecond) != nil { // as SDKs do
			return nil
		}
	}
	return fmt.Errorf("%s", strings.Join(story, "; then "))
}

// TestClusterRollingRestart restarts one node after the other under load: no request fails that is sent a
// second time.
func TestClusterRollingRestart(t *testing.T) {
	aloneIfFull(t)
	restartRolling(t)
}

func restartRolling(t testing.TB) {
	rounds := 1
	if long() {
		rounds = 10
	}
	f := startFleet(t, 3)
	f.awaitVoters(agreeMax, f.nodes[0], 3)
	newRaw(f.nodes[0]).makeBucket(t, "rolling")
	f.awaitSettled(hangMax)
	l := f.startLoad(t, "rolling", 6)
	for range rounds {
		for _, n := range f.nodes {
			l.restart(t, f, n)
			f.agree(agreeMax)
			timed(t, "100-requests-s", func() { l.more(t, 100) }) // of a cluster in which it counts again
		}
	}
	requests, retries, err := l.stop()
	t.Logf("%d requests, %d of them sent twice", requests, retries)
	if err != nil {
		t.Errorf("a request failed: %v", err)
	}
}

// upgradeToNext takes a cluster from one version to the next, node by node and under load: what only
// the newer one knows is not used until the upgrade is finalized.
func upgradeToNext(t testing.TB) {
	newer := buildNext(t)
	f := startFleet(t, 3)
	f.awaitVoters(agreeMax, f.nodes[0], 3)
	newRaw(f.nodes[0]).makeBucket(t, "upgrade")
	f.awaitSettled(hangMax)
	ws := startWriters(t, "upgrade", 2, f.nodes)
	l := f.startLoad(t, "upgrade", 4)
	if got := levelOf(t, f.nodes[0]); got != control.Level {
		t.Fatalf("level of the old version: got %d, want %d", got, control.Level)
	}
	for i, n := range f.nodes {
		n.bin = newer
		l.restart(t, f, n)
		f.agree(agreeMax)
		l.more(t, 100)
		want := uint32(control.Level)
		if i == len(f.nodes)-1 {
			f.awaitUpgrade("reversible", control.Level)
			wantCLI(t, n, "", "cluster", "finalize")
			want++
		}
		for _, asked := range f.nodes {
			timed(t, "level-s", func() {
				eventually(t, hangMax, fmt.Sprintf("level %d with %d nodes upgraded", want, i+1), func() error {
					if got := levelOf(t, asked); got != want {
						return fmt.Errorf("the node at %s has level %d", asked.address(), got)
					}
					return nil
				})
			})
		}
	}
	requests, retries, err := l.stop()
	t.Logf("%d requests, %d of them sent twice", requests, retries)
	if err != nil {
		t.Errorf("a request failed: %v", err)
	}
	ws.finish(t)
	f.haveAll(ws)

	// There is no way back: the older one does not know what the state may hold now, and says so.
	f.nodes[2].stop()
	f.wantTooOld(program, refusesLevel, f.nodes[2])
}

// buildNext builds the program as the next version: it knows one kind of command more.
func buildNext(t testing.TB) string {
	t.Helper()
	info, err := buildinfo.ReadFile(program)
	importOK(t, err)
	tags := "ais_next"
	for _, setting := range info.Settings {
		if setting.Key == "-tags" { // both versions need the same slot count
			tags += "," + setting.Value
		}
	}
	bin, err := buildWorkingTree(tags, "-tags="+tags)
	importOK(t, err)
	return bin
}

// levelOf is the level of commands that a node's control state has.
func levelOf(t testing.TB, n *node) uint32 {
	t.Helper()
	var state struct{ Level uint32 }
	if err := json.Unmarshal(exportOf(t, n), &state); err != nil || state.Level == 0 {
		t.Fatalf("an exported state without a level: %v", err)
	}
	return state.Level
}

// exportOf is the control state that a node exports, as JSON.
func exportOf(t testing.TB, n *node) []byte {
	t.Helper()
	r := quick(n, hangMax).must(t, call{method: "GET", path: "/v1/cluster/export"})
	file, err := raftlog.DecodeFile(r.body)
	if err != nil {
		t.Fatal(err)
	}
	return file.Data
}
