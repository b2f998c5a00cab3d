package clusterstatus

import (
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

func TestTheTotalOfAJobDoesNotWander(t *testing.T) {
	var known totals
	x := &control.Xaction{ID: "g7", Kind: xact.Rebalance, State: control.XactionRunning, Started: 1}
	for _, step := range []struct {
		what               string
		second, done, left int64
		waiting            string
		total              int64
		estimated          bool
	}{
		{"it begins", 1, 0, 331, "", 331, true},
		{"the rest was measured earlier", 5, 166, 331, "", 331, true},
		{"a target answers late", 5, 180, 0, "", 331, false},
		{"it waits", 6, 200, 200, "node 1 is down", 331, false},
		{"it makes no progress", 40, 200, 131, "", 331, false},
		{"it goes on", 41, 300, 131, "", 331, true},
		{"the rest is outdated at the end", 42, 331, 131, "", 331, false},
		{"the work has grown", 43, 400, 100, "", 500, true},
	} {
		left := func() workLeft { return workLeft{tolerance.Repair{Bytes: step.left}, 10, &known} }
		p := progress(x, job.Survey{Bytes: step.done, Waiting: step.waiting}, left, time.Unix(step.second, 0))
		if p.bytesTotal != step.total || (p.end != nil) != step.estimated || p.percent >= 100 {
			t.Errorf("%s: got %+v, want the total %d, and an estimate: %t", step.what, p, step.total, step.estimated)
		}
	}
}
