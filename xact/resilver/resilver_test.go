package resilver

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// target is the only target of a cluster, with its tracker. A test sets how its slots move.
type target struct {
	t     *testing.T
	state *control.Memory

	mu        sync.Mutex
	run       *job.Resilver
	misplaced bool
	changed   chan struct{}
}

func (m *target) Resilver() *job.Resilver {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.run
}

func (m *target) Misplaced() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.misplaced
}

func (m *target) Changed() <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.changed
}

func (m *target) set(run *job.Resilver, misplaced bool) {
	m.mu.Lock()
	close(m.changed)
	m.run, m.misplaced, m.changed = run, misplaced, make(chan struct{})
	m.mu.Unlock()
	synctest.Wait()
}

func (m *target) do(c control.Command) {
	m.t.Helper()
	if _, _, err := m.state.Propose(m.t.Context(), c); err != nil {
		m.t.Fatal(err)
	}
	synctest.Wait()
}

// request starts a job with slots misplaced.
func (m *target) request() {
	m.t.Helper()
	m.set(nil, true)
	x := control.Xaction{ID: "asked", Kind: Name, Created: time.Now().UnixMilli()}
	m.do(control.XactionCreate{Xaction: x})
}

// want checks the state of the only job, and whether slots may move.
func (m *target) want(state control.XactionState, allowed bool) *control.Xaction {
	m.t.Helper()
	v := m.state.View()
	all := v.Xactions()
	if got := Allowed(v, 1, v.Config()); len(all) != 1 || all[0].State != state || got != allowed {
		m.t.Fatalf("got %d jobs, the first %+v, moves allowed: %v; want one that is %s, and %v", len(all), all[0], got, state, allowed)
	}
	return all[0]
}

func run(t *testing.T, test func(*testing.T, *target)) {
	synctest.Test(t, func(t *testing.T) {
		m := &target{t: t, state: control.NewMemory(control.NewView()), changed: make(chan struct{})}
		m.do(control.ClusterInit{Cluster: 1, HashSeed: 1})
		m.do(control.NodeJoin{Node: cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleProxy | ais.RoleTarget, Weight: 100, Versions: cmap.Versions{Command: control.Level}}})
		m.do(control.ClusterLevel{Level: control.Level})
		n := Needs{m, func() string { return fmt.Sprint("made", m.state.View().Index()) }}
		go n.track(t.Context(), &job.Env{Self: 1, State: m.state,
			Propose: func(ctx context.Context, c control.Command) error {
				_, _, err := m.state.Propose(ctx, c)
				return err
			}})
		test(t, m)
	})
}

func TestARequestRunsOnceWhileDisabled(t *testing.T) {
	run(t, func(t *testing.T, m *target) {
		m.do(control.ConfigSet{Values: map[string]string{string(control.ResilverEnabled): "false"}})
		m.request()
		m.want(control.XactionRunning, true)
		now := time.Now()
		m.set(&job.Resilver{Run: "1/1", Start: now, End: now, SlotsTotal: 4, SlotsDone: 4, Objects: 5, Bytes: 50}, false)
		got := job.Recorded(m.want(control.XactionCompleted, false))
		want := job.Share{Node: 1, Stage: job.Done, Objects: 5, Bytes: 50, Slots: 4, SlotsTotal: 4, Started: now.UnixMilli(), Ended: now.UnixMilli()}
		if got.Objects != 5 || len(got.Shares) != 1 || got.Shares[0] != want {
			t.Errorf("got the record %+v, want %+v", got, want)
		}
		m.set(m.Resilver(), true) // the next change of the disks
		m.want(control.XactionCompleted, false)
	})
}

func TestAStoppedRequestStaysStopped(t *testing.T) {
	run(t, func(t *testing.T, m *target) {
		m.request()
		m.set(&job.Resilver{Run: "1/1", Start: time.Now()}, true)
		x := m.want(control.XactionRunning, true)
		m.do(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionAborted, Time: 1})
		m.want(control.XactionAborted, false)
	})
}

func TestAJobEndsAndNamesTheObjectsThatCannotBeRead(t *testing.T) {
	for name, requested := range map[string]bool{"automatic": false, "requested": true} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, m *target) {
				if requested {
					m.request()
				}
				blocked := job.Resilver{Run: "1/1", Start: time.Now(), SlotsTotal: 9, SlotsDone: 8, SlotsFailed: 1}
				m.set(new(blocked), true)
				m.want(control.XactionRunning, true)
				blocked.Unreadable = map[ais.BucketID][]string{7: {"photo"}}
				m.set(&blocked, true)
				if x := m.want(control.XactionFailed, true); !strings.Contains(x.Error, `/photo"`) {
					t.Errorf("got %q, want the key", x.Error)
				}
				m.set(&job.Resilver{Run: "1/1", Start: blocked.Start, End: time.Now(), SlotsTotal: 9, SlotsDone: 9}, false)
				m.want(control.XactionFailed, true)
			})
		})
	}
}

func TestABlockedJobSaysWhy(t *testing.T) {
	run(t, func(t *testing.T, m *target) {
		m.request()
		now := time.Now()
		earlier := now.Add(-time.Hour)
		for want, r := range map[string]*job.Resilver{
			"has not begun":                      {Start: earlier, End: earlier, Objects: 99},
			"":                                   {Start: now, SlotsTotal: 9, SlotsWaiting: 2, Objects: 3},
			"2 slots wait for a rebalance":       {Start: now, SlotsTotal: 9, SlotsDone: 7, SlotsWaiting: 2, Objects: 3},
			"2 slots cannot be moved: disk full": {Start: now, SlotsTotal: 9, SlotsFailed: 2, Err: "disk full", Objects: 3},
		} {
			got := survey(t.Context(), m.state.View(), m.want(control.XactionRunning, true),
				job.Targets{Resilver: func(context.Context, ais.NodeID) (*job.Resilver, error) { return r, nil }})
			if !strings.Contains(got.Waiting, want) || want == "" && got.Waiting != "" || (got.Objects == 0) != r.Start.Equal(earlier) {
				t.Errorf("got %+v, want it to wait for %q and to count only the current run", got, want)
			}
		}
	})
}
