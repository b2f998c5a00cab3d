package expire

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact/job"
)

func TestDue(t *testing.T) {
	state := control.NewMemory(control.NewView())
	propose := func(c control.Command) control.Result {
		t.Helper()
		_, r, err := state.Propose(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	// step checks which pass is due, and lets it end in a state.
	step := func(now time.Time, want string, end control.XactionState) {
		t.Helper()
		found, got := due(state.View(), now), "none"
		if len(found) == 1 {
			if got = "full"; found[0].Parameters[parameterSince] != "" {
				got = "changes"
			}
			found[0].Parameters[job.ParameterAutomatic] = "true"
			x := propose(control.XactionCreate{Xaction: control.Xaction{ID: fmt.Sprint("j", state.View().Index()), Kind: Name, Parameters: found[0].Parameters}}).Xaction
			x = propose(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionRunning}).Xaction
			propose(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: end, Time: now.UnixMilli()})
		}
		if got != want {
			t.Errorf("at %s: got %s, want %s", now, got, want)
		}
	}
	ruled := func(name string) {
		propose(control.BucketCreate{Bucket: ais.Bucket{Name: name, Policy: "copies=1", Properties: map[string]string{lifecycle.Property: "x"}}})
	}
	const completed, failed = control.XactionCompleted, control.XactionFailed
	noon := time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)
	midnight := noon.Add(12 * time.Hour)

	propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
	propose(control.BucketCreate{Bucket: ais.Bucket{Name: "plain", Policy: "copies=1"}})
	step(noon, "none", 0)
	ruled("one")
	step(noon, "full", completed)
	ruled("two")
	step(noon, "changes", completed)
	step(midnight.Add(-time.Millisecond), "none", 0)
	step(midnight, "full", failed)
	ruled("three")
	step(midnight, "changes", completed)
	step(midnight.Add(retryAfter-time.Millisecond), "none", 0)
	step(midnight.Add(retryAfter), "full", completed)
	step(midnight.Add(3*retryAfter), "none", 0)
	step(noon.AddDate(1, 0, 0), "full", completed) // under a primary whose clock is wrong
	step(noon.AddDate(0, 0, 2), "full", completed)
	step(noon.AddDate(0, 0, 2), "none", 0)
}
