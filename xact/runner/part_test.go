package runner

import (
	"context"
	"os"
	"reflect"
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
)

func TestVacuumEntriesDoNotDependOnVolumes(t *testing.T) {
	for _, volumes := range []int{1, 600} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 3, 0)
			before := s.state.View().Index()
			for id := range ais.NodeID(3) {
				s.disks.litter(id+1, volumes, 12)
			}
			s.until("all is vacuumed", func() bool { return s.disks.left() == 0 })
			pause(t.Context(), time.Minute)
			x := s.newest()
			if entries := s.state.View().Index() - before; entries != 3 || x.State != control.XactionCompleted || x.Progress.Objects != int64(3*volumes) {
				t.Errorf("%d volumes on each target: %d Raft entries, want 3; job %+v", volumes, entries, x)
			}
			if want := 3 * min(volumes, 12); s.disks.mostBusy != want {
				t.Errorf("%d disks were busy at once, want %d", s.disks.mostBusy, want)
			}
			if files, err := os.ReadDir(s.cursors[1].Dir); err != nil || len(files) != 0 {
				t.Errorf("cursors after the job: %v, %v", files, err)
			}
		})
	}
}

func TestVacuumStuckAt75Percent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 2, 0)
		var hung atomic.Bool
		s.disks.locked(func() {
			s.disks.vacuum = func(ctx context.Context, node ais.NodeID, id ais.VolumeID) error {
				if node == 1 && id == 7 && !hung.Swap(true) {
					<-ctx.Done()
				}
				return ctx.Err()
			}
		})
		s.disks.litter(1, 8, 1)
		s.until("it hangs", hung.Load)
		s.disks.litter(2, 8, 1) // the other target resumes its part of the same job
		pause(t.Context(), time.Minute)
		if left := s.disks.left(); left != 2 {
			t.Errorf("while one target hangs, %d volumes are left, want its 2", left)
		}
		if x := s.ended(s.newest().ID); x.State != control.XactionCompleted || x.Progress.Objects != 16 || x.Progress.ObjectsTotal != 16 || s.history("") != " completed" {
			t.Errorf("got %+v in the history%s", x, s.history(""))
		}
	})
}

// A target that keeps failing must not delay the others, nor fill the history.
func TestAFailedPartRestsAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 2, 0)
		s.disks.locked(func() {
			s.disks.vacuum = func(_ context.Context, node ais.NodeID, _ ais.VolumeID) error {
				if node == 1 {
					return ais.Errorf(ais.Corrupt, "bad sector")
				}
				return nil
			}
		})
		s.disks.litter(1, 1, 1)
		s.until("it fails", func() bool { return s.history("") == " failed" })
		if x := s.newest(); !strings.Contains(x.Error, ais.NodeID(1).String()) || !strings.Contains(x.Error, "bad sector") {
			t.Errorf("error %q names not both the node and the cause", x.Error)
		}
		s.disks.litter(2, 1, 1)
		pause(t.Context(), xact.RestAfter-time.Minute)
		if got := s.history(""); got != " failed completed" {
			t.Errorf("during the rest:%s", got)
		}
		pause(t.Context(), 2*time.Minute)
		if got := s.history(""); got != " failed completed failed" {
			t.Errorf("after the rest:%s", got)
		}
	})
}

func TestPartsOfANodeThatIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 3, 0)
		s.kill(3)
		s.mark(3, cmap.Down)
		all := s.ended(s.ask(xact.Request{Kind: xact.Vacuum}))
		parts := xact.RecordedParts(all)
		if all.State != control.XactionCompleted || len(parts) != 3 || parts[0].Stage != xact.Done || parts[2].Stage != xact.Skipped || parts[2].Why != "the node is down" {
			t.Errorf("a job for all targets: %s with parts %+v", all.State, parts)
		}
		one := s.ask(xact.Request{Kind: xact.Vacuum, Parameters: map[string]string{xact.ParameterTarget: ais.NodeID(3).String()}})
		pause(t.Context(), 5*time.Minute)
		if x, _ := s.state.View().Xaction(one); x.State.Finished() {
			t.Errorf("the job for the absent target is %s", x.State)
		}
		s.mark(3, cmap.Alive)
		s.start(3)
		if x := s.ended(one); x.State != control.XactionCompleted {
			t.Errorf("after its return: %+v", x)
		}
		if again, _ := s.state.View().Xaction(all.ID); !reflect.DeepEqual(again, all) {
			t.Errorf("a finished record changed from %+v to %+v", all, again)
		}
	})
}

func TestAStoppedVacuumEndsAndRests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1, 0)
		s.disks.litter(1, 100, 1)
		s.until("it is under way", func() bool { return s.disks.left() < 90 })
		s.elect() // a new primary changes nothing
		x := s.newest()
		s.propose(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionAborted, Time: time.Now().UnixMilli()})
		synctest.Wait()
		left := s.disks.left()
		if pause(t.Context(), xact.RestAfter-time.Second); s.disks.left() != left {
			t.Errorf("%d volumes were left at the stop, and %d later", left, s.disks.left())
		}
		s.until("it resumes by itself", func() bool { return s.disks.left() == 0 })
	})
}

func TestLimitsOnVacuum(t *testing.T) {
	for _, test := range []struct {
		key   control.Name
		value string
		want  int
	}{{control.JobsCPUs, "3", 3}, {control.JobsScratch, "250MiB", 2}, {control.JobsScratch, "1MiB", 1}} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 1, 0)
			s.set(1, test.key, test.value)
			s.disks.litter(1, 24, 12)
			s.until("all is vacuumed", func() bool { return s.disks.left() == 0 })
			if s.disks.mostBusy != test.want {
				t.Errorf("%s=%s: %d volumes at once, want %d", test.key, test.value, s.disks.mostBusy, test.want)
			}
		})
	}
}

func TestVacuumWaitsForErasureCoding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 3, 0)
		s.encode(1000)
		s.disks.litter(1, 2, 1)
		s.disks.locked(func() { s.disks.garbage[1][0].Dead = 90 })
		volumes := nodeDisks{disks: s.disks, id: 1}
		if pause(t.Context(), 9*time.Minute); len(volumes.Garbage()) != 1 {
			t.Errorf("after 9 minutes: got %+v, want only the half-dead volume left", volumes.Garbage())
		}
		if pause(t.Context(), 2*time.Minute); len(volumes.Garbage()) != 0 {
			t.Error("the half-dead volume still waits after 11 minutes")
		}
	})
}

func TestARequestedInspectionInterruptsTheAutomaticOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1, 0)
		old := time.Now().Add(-8 * 24 * time.Hour).UnixMilli()
		s.disks.locked(func() {
			s.disks.unchecked[1] = []job.Inspection{{Mountpath: 1, Bytes: 4 << 30, Oldest: old}, {Mountpath: 2, Bytes: 4 << 30, Oldest: old}}
		})
		pause(t.Context(), time.Minute) // the paced pass needs 17 minutes
		began := time.Now()
		x := s.ended(s.ask(xact.Request{Kind: xact.Inspect}))
		if took := time.Since(began); x.State != control.XactionCompleted || x.Progress.Bytes != 8<<30 || took > 140*time.Second {
			t.Errorf("got %+v after %s, want both disks read side by side at 32 MiB/s", x, took)
		}
		s.until("the automatic job ends", func() bool { return s.history("") == " completed completed" })
		if got := s.disks.inspected; len(got) != 4 || got[0].All || got[0].Bandwidth() != 4<<20 || !got[2].All {
			t.Errorf("requests: %+v", got)
		}
	})
}
