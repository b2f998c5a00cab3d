package runner

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
)

// encode gives every target so many sets to encode, and starts an ec job for all buckets.
func (s *site) encode(sets int) string {
	s.propose(control.BucketCreate{Bucket: ais.Bucket{Name: "plain", Policy: "copies=2"}})
	s.propose(control.BucketCreate{Bucket: ais.Bucket{Name: "cold", Policy: "ec=2+1"}})
	s.disks.locked(func() {
		for _, n := range s.state.View().Map().Targets() {
			s.disks.uncoded[n.ID] = sets
		}
	})
	return s.ask(xact.Request{Kind: xact.EC})
}

func TestAllTargetsEncodeAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 20, 0)
		x := s.ended(s.encode(10))
		if x.State != control.XactionCompleted || x.Progress.Objects != 200 || s.disks.mostBusy != 20 || x.Ended-x.Created > 12_000 {
			t.Errorf("%d sets at once, want 20; job %+v", s.disks.mostBusy, x)
		}
		for home, encoder := range s.disks.encoders {
			if home != encoder {
				t.Errorf("node %s encoded for node %s, which takes jobs itself", encoder, home)
			}
		}
	})
}

func TestAWorkerIsLostAt50Percent(t *testing.T) {
	for _, lost := range []string{"runner", "encoder"} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 4, 2)
			for id := range ais.NodeID(4) {
				s.set(id+1, control.JobsTasks, "0")
			}
			pause(t.Context(), xact.BeatEvery)
			id := s.encode(20)
			s.until("half is encoded", func() bool { return s.disks.left() <= 40 })
			x, _ := s.state.View().Xaction(id)
			victim, survivor := x.Node, 11-x.Node // the workers are 5 and 6
			if lost == "encoder" {
				victim, survivor = survivor, victim
			}
			s.kill(victim)
			pause(t.Context(), 6*time.Second)
			s.mark(victim, cmap.Down)
			if end := s.ended(id); end.State != control.XactionCompleted || end.Node != survivor || end.Token <= x.Token || s.disks.left() != 0 {
				t.Errorf("after the loss of the %s: %d sets are left; job %+v", lost, s.disks.left(), end)
			}
		})
	}
}

func TestWorkerPreferenceAndBandwidth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 3, 1)
		s.set(4, control.JobsPreferredTargets, ais.NodeID(1).String()+", "+ais.NodeID(2).String())
		s.set(4, control.JobsBandwidth, "64KiB")
		x := s.ended(s.encode(5))
		if got := s.disks.encoders; got[1] != 4 || got[2] != 4 || got[3] != 3 {
			t.Errorf("encoders by home: %v", got)
		}
		// Ten sets of 1 MiB at 64 KiB/s take longer than a job may be silent.
		if took := time.Duration(x.Ended-x.Created) * time.Millisecond; x.State != control.XactionCompleted || took < 160*time.Second || took > 170*time.Second {
			t.Errorf("took %s, want 160 s; job %+v", took, x)
		}
	})
}

func TestEncodingWaitsForSpaceAndTakesSmallerSets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 3, 0)
		s.disks.locked(func() { s.disks.room = 1 })
		id := s.encode(2)
		pause(t.Context(), time.Minute)
		if x, _ := s.state.View().Xaction(id); x.State != control.XactionRunning || xact.CheckpointOf(x).Tries > 0 || s.disks.left() != 6 {
			t.Errorf("without room: %d sets are left; job %+v", s.disks.left(), x)
		}
		s.disks.locked(func() {
			if s.disks.room = 3 << 20; s.disks.runs[0] == s.disks.runs[len(s.disks.runs)-1] {
				t.Error("the homes do not look again at the volumes of a refused set")
			}
		})
		if x := s.ended(id); x.State != control.XactionCompleted || s.disks.left() != 0 {
			t.Errorf("with room for small sets: %d sets are left; job %+v", s.disks.left(), x)
		}
	})
}
