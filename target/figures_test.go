package target

import (
	"testing"
)

// The job of a new map is recorded a moment after the map, so the job that a target knows of may be the previous one.
func TestBackfillsAreCountedUnderTheirOwnMap(t *testing.T) {
	tell(t, 2, 1, townKeys(20), func(s *teller) {
		for _, k := range s.keys {
			s.put(k, "v"+k)
		}
		before, sender := s.Newest().Version(), s.home(s.keys[0])
		s.mu.Lock()
		s.filling.Version = before
		s.mu.Unlock()
		c := s.join()
		s.settled()
		if old, _ := c.target.Rebalance(before); old.ObjRcv != 0 {
			s.t.Errorf("the previous rebalance has received %d more objects", old.ObjRcv)
		}
		if old, _ := sender.target.Rebalance(before); old.ObjSent != 0 {
			s.t.Errorf("the previous rebalance has sent %d more objects", old.ObjSent)
		}
		if run, _ := c.target.Rebalance(s.Newest().Version()); run.ObjRcv == 0 {
			s.t.Error("the new rebalance has received nothing")
		}
	})
}

// A run that continued would bring the figures of the stopped job into the next one.
func TestAStopEndsTheResilverRun(t *testing.T) {
	r, _, _ := filled(t, 50)
	r.resilverOnce.Store(true)
	if _, err := r.Attach(t.Context(), "/mnt/d"); err != nil {
		t.Fatal(err)
	}
	for changed := r.Changed(); r.Resilver().End.IsZero(); changed = r.Changed() {
		<-changed
	}
	if !r.Astray() {
		t.Fatal("all slots have moved, so the test proves nothing")
	}
	first := r.Resilver()
	r.resilverOnce.Store(false)
	r.awaitMoves()
	if second := r.Resilver(); second.Run != first.Run+1 {
		t.Errorf("got run %d after run %d, want a new one", second.Run, first.Run)
	}
}
