package runner

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/vacuum"
)

// diskSweep implements vacuum.Sweep. Its tombstones become the garbage of a volume when they are purged.
type diskSweep struct {
	nodeDisks
	at ais.MountpathID
}

func (d nodeDisks) Sweeps(job.State, bool) map[ais.MountpathID]vacuum.Sweep {
	all := map[ais.MountpathID]vacuum.Sweep{1: diskSweep{d, 1}}
	for _, g := range d.Garbage() {
		all[g.Mountpath] = diskSweep{d, g.Mountpath}
	}
	return all
}

func (w diskSweep) Garbage(context.Context, func()) ([]job.Garbage, error) {
	var purged bool
	if w.locked(func() {
		if purged = !w.purge.IsZero() && time.Now().After(w.purge); purged {
			w.purge = time.Time{}
		}
	}); purged {
		w.litter(w.id, 1, 1)
	}
	return slices.DeleteFunc(w.nodeDisks.Garbage(), func(g job.Garbage) bool { return g.Mountpath != w.at }), nil
}

func (w diskSweep) Unpurged(context.Context) (bytes int64, _ error) {
	w.locked(func() {
		if time.Now().Before(w.purge) {
			bytes = 1 << 30
		}
	})
	return bytes, nil
}

func (diskSweep) Unerased() error { return nil }
func (diskSweep) EndWait() func() { return func() {} }

func (w diskSweep) Finish(context.Context) error {
	w.locked(func() { w.finished++ })
	return nil
}

func TestRequestedVacuumWaitsForThePurgeOfTombstones(t *testing.T) {
	for delay, want := range map[time.Duration]int64{2*time.Minute + time.Millisecond: 1, time.Hour: 0} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 1, 0)
			s.disks.locked(func() { s.disks.purge = time.Now().Add(delay) })
			x := s.ended(s.ask(xact.Request{Kind: xact.Vacuum}))
			if x.State != control.XactionCompleted || x.Progress.Objects != want || s.disks.finished != 1 {
				t.Errorf("a purge after %v: got %+v and %d finished sweeps, want %d volumes and one", delay, x, s.disks.finished, want)
			}
		})
	}
}

func TestVacuumWaitsForSpaceAndSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1, 0)
		var room atomic.Bool
		s.disks.locked(func() {
			s.disks.vacuum = func(_ context.Context, _ ais.NodeID, id ais.VolumeID) error {
				if id == 1 && !room.Load() {
					return ais.Errorf(ais.Exhausted, "it needs 5 bytes")
				}
				return nil
			}
		})
		s.disks.litter(1, 3, 1)
		pause(t.Context(), time.Hour)
		if why := s.why(s.newest()); s.disks.left() != 1 || !strings.Contains(why, "it needs 5 bytes") {
			t.Errorf("%d volumes are left, and the job says %q; want only the one that does not fit, and its need", s.disks.left(), why)
		}
		room.Store(true)
		if x := s.ended(s.newest().ID); x.State != control.XactionCompleted || x.Progress.Objects != 3 || x.Progress.ObjectsTotal != 3 {
			t.Errorf("got %+v", x)
		}
	})
}

// why returns what the first part of a job waits for.
func (s *site) why(x *control.Xaction) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var last *xact.Beat
	for _, last = range s.scheduler.Heard() {
	}
	return xact.NewTally(s.state.View().Map(), x, func(ais.NodeID) *xact.Beat { return last }).Parts[0].Why
}

func TestAnErasingVacuumWaitsForEveryNode(t *testing.T) {
	for _, state := range []cmap.State{cmap.Down, cmap.Out} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 3, 0)
			s.kill(3)
			s.mark(3, state)
			id := s.ask(xact.Request{Kind: xact.Vacuum, Parameters: map[string]string{"all": "true"}})
			pause(t.Context(), 10*time.Minute)
			x, _ := s.state.View().Xaction(id)
			parts := xact.NewTally(s.state.View().Map(), x, func(ais.NodeID) *xact.Beat { return nil }).Parts
			if x.State.Finished() || len(parts) != 3 || parts[2].Why != "the node is "+state.String() {
				t.Fatalf("a node is %s, and the job is %s with parts %+v", state, x.State, parts)
			}
			s.mark(3, cmap.Alive)
			s.start(3)
			s.propose(control.MapSettle{Version: s.state.View().Map().Version()})
			if x := s.ended(id); x.State != control.XactionCompleted {
				t.Errorf("after its return: %+v", x)
			}
		})
	}
}
