package integration

import (
	"encoding/json"
	"reflect"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestRebalanceByHand moves data with rebalance.enabled=false, and holds the dry run and the record to what moved.
func TestRebalanceByHand(t *testing.T) {
	t.Parallel()
	f, n := startTargets(t, 1)
	all := f.smallBucket("moved", "copies=2")
	f.set(map[string]string{"rebalance.enabled": "false"})
	joined := f.add("--roles", "target")
	f.agree(hangMax)
	wantRefusal(t, n, "rebalance.enabled is false", "wait", "rebalance")
	read := func(into any, args ...string) {
		t.Helper()
		out, err := tryCLI(t, n, append(args, "--json")...)
		if err != nil || json.Unmarshal([]byte(out), into) != nil {
			t.Fatalf("ais %q: %v\n%s", args, err, out)
		}
	}
	var plan api.MovePlan
	var started, repeated, done api.Xaction
	read(&plan, "start", "rebalance", "--dry-run")
	read(&started, "start", "rebalance", "--key", "once")
	read(&done, "wait", "rebalance")
	var planned api.Move
	var sent int64
	for i, m := range plan.Moves {
		planned.ObjectsIn, planned.BytesIn, sent = planned.ObjectsIn+m.ObjectsIn, planned.BytesIn+m.BytesIn, sent+done.Parts[i].ObjectsSent
	}
	if want := int64(len(all)); done.ID != started.ID || done.State != "completed" || done.Objects != want || sent != want || planned.ObjectsIn != want {
		t.Errorf("got %+v after the plan %+v, want %s completed with %d objects", done, planned, started.ID, want)
	}
	if planned.BytesIn < done.Bytes || planned.BytesIn > done.Bytes*105/100 {
		t.Errorf("%d bytes were planned and %d moved, want them within 5%%", planned.BytesIn, done.Bytes)
	}
	t.Logf("planned %d bytes, moved %d", planned.BytesIn, done.Bytes)
	joined.stop()
	read(&repeated, "start", "rebalance", "--key", "once")
	if !reflect.DeepEqual(repeated, done) {
		t.Errorf("the same key, with a target stopped: got %+v, want %+v", repeated, done)
	}
}
