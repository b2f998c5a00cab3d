package target

import (
	"testing"

	"github.com/ais/ais/mountpath"
)

// A run that continued would bring the figures of the stopped job into the next one.
func TestAStopEndsTheResilverRun(t *testing.T) {
	r, _, _ := filled(t, 50)
	r.resilverOnce.Store(true)
	if _, err := r.Disks().Attach(t.Context(), "/mnt/d", mountpath.Main); err != nil {
		t.Fatal(err)
	}
	for changed := r.Changed(); r.Disks().Resilver().End.IsZero(); changed = r.Changed() {
		<-changed
	}
	if !r.Disks().Astray() {
		t.Fatal("all slots have moved, so the test proves nothing")
	}
	first := r.Disks().Resilver()
	r.resilverOnce.Store(false)
	r.awaitMoves()
	if second := r.Disks().Resilver(); second.Run != first.Run+1 {
		t.Errorf("got run %d after run %d, want a new one", second.Run, first.Run)
	}
}
