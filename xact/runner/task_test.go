package runner

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/cmap/control"
)

func TestARunSaysWhatItWaitsForUntilItProgresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRun(&control.Xaction{ID: "job"})
		if err := r.Wait(t.Context(), errors.New("the disk is full")); err != nil {
			t.Fatal(err)
		}
		r.Pulse()
		if got, want := r.Report().Why, "waiting: the disk is full"; got != want {
			t.Errorf("while waiting: got %q, want %q", got, want)
		}
		r.Done(0, 1)
		if got := r.Report().Why; got != "" {
			t.Errorf("after progress: got %q, want nothing", got)
		}
	})
}
