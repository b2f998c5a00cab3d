package integration

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

// TestClusterKillPrimary kills the primary with SIGKILL again and again while clients want changes of the
// control state: others take over, and every change that was acknowledged stays.
func TestClusterKillPrimary(t *testing.T) {
	t.Parallel() // it mostly waits
	killPrimary(t)
}

func killPrimary(t testing.TB) {
	kills := sized(3, 12)
	if long() {
		kills = 100
	}
	f := startFleet(t, 3)
	f.awaitVoters(agreeMax, f.nodes[0], 3)
	ws := startWriters(t, "kill", 3, f.nodes)
	setter := startSetter(t, f.nodes)
	for i := range kills {
		primary := f.primary(agreeMax, f.nodes[i%3])
		primary.kill()
		took := ws.awaitWrite(t, hangMax, time.Now()).Seconds()
		record(t, "failover-s", took)
		primary.start()
		f.agree(agreeMax)
	}
	ws.finish(t)
	setter.stop()
	f.haveAll(ws)
	f.everywhere(agreeMax, "the last setting is there", func(n *node) error { return setter.check(t.Context(), n) })
	for _, w := range ws.all {
		t.Logf("%d buckets made, refusals %v", len(w.made), w.errs)
	}
}

// haveAll wants every bucket that was acknowledged on every node.
func (f *fleet) haveAll(ws *writers) {
	f.t.Helper()
	made := ws.made()
	if len(made) < bucketsLeast {
		f.t.Errorf("only %d changes were acknowledged: this proves little", len(made))
	}
	f.everywhere(agreeMax, fmt.Sprintf("all %d buckets are there", len(made)), func(n *node) error { return hasBuckets(f.t.Context(), n, made) })
}

// setter sets a configuration key to one value after the other.
type setter struct {
	stop  func()
	mu    sync.Mutex
	tried int // the last
	acked int // the last
}

// The key is a size that nothing of these tests goes by.
const (
	setterKey  = "volume.size"
	setterBase = 64 << 10 // KiB
)

func startSetter(t testing.TB, nodes []*node) *setter {
	ctx, cancel := context.WithCancel(t.Context())
	s := &setter{}
	var working sync.WaitGroup
	working.Go(func() {
		for i := 1; ctx.Err() == nil; i++ {
			value := fmt.Sprintf("%dKiB", setterBase+i)
			s.mu.Lock()
			s.tried = i
			s.mu.Unlock()
			err := quick(nodes[i%len(nodes)], tryMax).rest(ctx, "PATCH", "/v1/config", api.SettingsChange{setterKey: &value}, nil)
			if err == nil {
				s.mu.Lock()
				s.acked = i
				s.mu.Unlock()
			}
			if flow.Sleep(ctx, sized[time.Duration](250, 50)*time.Millisecond) != nil {
				return
			}
		}
	})
	s.stop = func() {
		cancel()
		working.Wait()
	}
	t.Cleanup(s.stop)
	return s
}

// check reports whether a node has the last value that was acknowledged, or a later one that was tried.
func (s *setter) check(ctx context.Context, n *node) error {
	var all api.Settings
	if err := quick(n, hangMax).rest(ctx, "GET", "/v1/config", nil, &all); err != nil {
		return err
	}
	for _, set := range all.Settings {
		if set.Name != setterKey {
			continue
		}
		text := strings.TrimSuffix(set.Value, "KiB")
		if mib, ok := strings.CutSuffix(set.Value, "MiB"); ok {
			i, _ := strconv.Atoi(mib)
			text = strconv.Itoa(i << 10)
		}
		got, err := strconv.Atoi(text)
		if err == nil && got-setterBase >= s.acked && got-setterBase <= s.tried {
			return nil
		}
		return fmt.Errorf("%s is %s: want %d to %d KiB", setterKey, set.Value, setterBase+s.acked, setterBase+s.tried)
	}
	return fmt.Errorf("there is no %s", setterKey)
}

// versions watches that no node ever goes back to an older map.
type versions struct {
	stop func()
	errs chan error
}

func watchVersions(t testing.TB, nodes []*node) *versions {
	ctx, cancel := context.WithCancel(t.Context())
	v := &versions{errs: make(chan error, len(nodes))}
	var working sync.WaitGroup
	for _, n := range nodes {
		working.Go(func() {
			last := &cmap.Map{}
			for ctx.Err() == nil {
				m, err := mapOf(ctx, n)
				if err == nil && (m.Generation() < last.Generation() || m.Generation() == last.Generation() && m.Version() < last.Version()) {
					v.errs <- fmt.Errorf("the node at %s went back from map %d.%d to %d.%d", n.address(),
						last.Generation(), last.Version(), m.Generation(), m.Version())
					return
				}
				if err == nil {
					last = m
				}
				if flow.Sleep(ctx, sized[time.Duration](250, 50)*time.Millisecond) != nil {
					return
				}
			}
		})
	}
	v.stop = func() {
		cancel()
		working.Wait()
	}
	t.Cleanup(v.stop)
	return v
}

// check ends the watch and reports what it saw.
func (v *versions) check(t testing.TB) {
	t.Helper()
	v.stop()
	for range len(v.errs) {
		t.Error(<-v.errs)
	}
}

// TestClusterStopPrimary stops the primary's process where it is, and has it go on when the others have
// long replaced it: nothing that it says then counts, and to clients it tells nothing that is over.
func TestClusterStopPrimary(t *testing.T) {
	t.Parallel() // it mostly waits
	stopPrimary(t)
}

func stopPrimary(t testing.TB) {
	stopped := 15 * time.Second
	if long() {
		stopped = time.Minute
	}
	f := startFleet(t, 3)
	f.awaitVoters(agreeMax, f.nodes[0], 3)
	newRaw(f.nodes[0]).makeBucket(t, "changed")
	// The first node holds the objects: it goes on.
	old := f.nodes[1]
	f.makePrimary(old)
	others := f.others(old)
	versions := watchVersions(t, f.nodes)
	ws := startWriters(t, "stop", 3, f.nodes)
	ws.awaitWrite(t, agreeMax, time.Now())

	began := time.Now()
	old.pauseProcess()
	defer old.resume()
	record(t, "failover-s", ws.awaitWrite(t, hangMax, began).Seconds())
	f.awaitSuccessor(others[0], old)
	if err := makeBucket(t.Context(), quick(others[0], hangMax), "new"); err != nil {
		t.Fatal(err)
	}
	one := 1
	if err := quick(others[1], hangMax).rest(t.Context(), "PATCH", "/v1/buckets/changed", api.BucketChange{MinCopies: &one}, nil); err != nil {
		t.Fatal(err)
	}
	answers := askStopped(t, old, 20)
	if err := flow.Sleep(t.Context(), stopped-time.Since(began)); err != nil {
		t.Fatal(err)
	}
	next := f.awaitSuccessor(others[0], old)
	old.resume()
	if err := answers(); err != nil {
		t.Error(err)
	}
	checkSuccessor(t, next, f.agree(agreeMax))
	ws.finish(t)
	versions.check(t)
	f.haveAll(ws)
	f.everywhere(agreeMax, "what was changed stays so", func(n *node) error {
		var b api.Bucket
		if err := quick(n, hangMax).rest(t.Context(), "GET", "/v1/buckets/changed", nil, &b); err != nil {
			return err
		}
		if b.MinCopies != 1 {
			return fmt.Errorf("bucket %+v", b)
		}
		return hasBuckets(t.Context(), n, []string{"new"})
	})
}

// awaitSuccessor waits until another node than old serves as primary, and returns the cluster's state.
func (f *fleet) awaitSuccessor(asked, old *node) (state *api.Cluster) {
	f.t.Helper()
	eventually(f.t, hangMax, "another node is primary", func() (err error) {
		state, err = cluster(f.t.Context(), asked)
		if err == nil && (state.Primary == f.id(old) || state.Term.State != "serving") {
			err = fmt.Errorf("primary %q, term %+v", state.Primary, state.Term)
		}
		return err
	})
	return state
}

// checkSuccessor compares the states before and after a former primary returned: leadership changes only with a
// later term. A late heartbeat can start one at any time, so only the benchmarks require the same primary.
func checkSuccessor(t testing.TB, before, after *api.Cluster) {
	t.Helper()
	changes := int64(0)
	if after.Primary != before.Primary {
		changes = 1
	}
	if after.Term.Number < before.Term.Number+changes {
		t.Errorf("primary %s of term %d follows %s of term %d", after.Primary, after.Term.Number, before.Primary, before.Term.Number)
	}
	record(t, "primary-changes", float64(changes))
}

// askStopped sends requests to a process that stands still: it answers when it goes on, and the answers
// must not be of the time before. Bucket new was made, and bucket changed was changed, meanwhile.
func askStopped(t testing.TB, n *node, count int) (answers func() error) {
	var asks sync.WaitGroup
	var unanswered atomic.Int64
	errs := make(chan error, 2*count)
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	for range count {
		for _, ask := range []struct{ path, want string }{{"/new", "LocationConstraint"}, {"/v1/buckets/changed", `"min_copies":1`}} {
			asks.Go(func() {
				k := call{method: "GET", path: ask.path}
				if ask.path == "/new" {
					k.query = url.Values{"location": {""}}
				}
				r, err := quick(n, hangMax).do(ctx, k)
				told := r.status == http.StatusOK && strings.Contains(strings.ReplaceAll(string(r.body), " ", ""), ask.want)
				if err != nil {
					unanswered.Add(1)
				}
				if err == nil && !told && r.status != http.StatusServiceUnavailable {
					errs <- fmt.Errorf("the node that stood still answers %s with %v: want %s or 503", ask.path, r, ask.want)
				}
			})
		}
	}
	return func() error {
		asks.Wait()
		if unanswered.Load() == int64(2*count) {
			return fmt.Errorf("the resumed node answered none of %d requests", 2*count)
		}
		if len(errs) > 0 {
			return <-errs
		}
		return nil
	}
}
