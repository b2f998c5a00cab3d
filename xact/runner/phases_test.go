package runner

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

func TestSecondPhaseWaitsForAllSlots(t *testing.T) {
	const keys = 90
	for name, resume := range map[string]func(*site){
		"the target returns": func(s *site) { s.start(3) },
		"its slots move":     func(s *site) { s.mark(3, cmap.Down) },
		"everything restarts": func(s *site) {
			s.kill(1)
			s.kill(2)
			s.elect()
			s.start(1)
			s.start(2)
			s.start(3)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 3, 0)
			s.ruled("one", keys/3, expiring(36500, ""))
			s.until("the automatic job completes", func() bool { return s.history("") == " completed" })
			s.kill(3)
			b, _ := s.state.View().Bucket("one")
			s.propose(control.XactionCreate{Xaction: control.Xaction{ID: "phased", Kind: xact.Expire, Scope: control.XactionScope{Bucket: b.ID},
				Parameters: map[string]string{job.ParameterPhased: "true"}, Created: time.Now().UnixMilli()}})
			pause(t.Context(), time.Minute)
			if _, listed := s.keys.count(); listed <= keys || listed >= 2*keys || job.InSecondPhase(s.newest()) {
				t.Errorf("%s: without one target, %d keys were listed; job %+v", name, listed-keys, s.newest())
			}
			resume(s)
			x := s.ended("phased")
			_, listed := s.keys.count()
			relisted := name == "its slots move" && listed > 3*keys // a home lists its old keys again with the new ones
			if listed != 3*keys && !relisted || x.State != control.XactionCompleted {
				t.Errorf("%s: %d keys were listed, want each of %d twice; job %+v", name, listed-keys, keys, x)
			}
		})
	}
}
