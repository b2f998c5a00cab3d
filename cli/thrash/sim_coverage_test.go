//go:build simulation

package thrash

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
)

// What a run must reach, beside the steps that the nodes mark.
const (
	stopAllowed      = "stop allowed"
	stopRefused      = "unsafe stop refused"
	freedWhileDown   = "shard freed while a target is down"
	freedWhileOut    = "shard freed while a target is out"
	purgedUnsettled  = "purge agreed under an unsettled map"
	purgedWhileOut   = "purge agreed while a target is out"
	toleranceTried   = "tolerance tried"
	constructedTries = 12 // for each mark or kind of fault that is still missing
)

// circumstanceOf returns what makes a step more dangerous than usual, or "".
func circumstanceOf(e invariant.Event) string {
	some := func(state cmap.State) bool {
		return slices.ContainsFunc(e.Map.Targets(), func(n *cmap.Node) bool { return n.State == state })
	}
	switch {
	case e.Step == invariant.ShardFreed && some(cmap.Down):
		return freedWhileDown
	case e.Step == invariant.ShardFreed && some(cmap.Out):
		return freedWhileOut
	case e.Step == invariant.PurgeAgreed && e.Map.Settled() != e.Map.Version():
		return purgedUnsettled
	case e.Step == invariant.PurgeAgreed && some(cmap.Out):
		return purgedWhileOut
	}
	return ""
}

// schedulesByMark names the schedule in testdata that is written to reach each mark.
func schedulesByMark() map[string]string {
	return map[string]string{
		string(invariant.ShardFreed):        "stale-down",
		string(invariant.ShardReleased):     "stale-down",
		string(invariant.SetKept):           "stale-down",
		string(invariant.PurgeAgreed):       "stale-down",
		string(invariant.TombstonePurged):   "stale-down",
		string(invariant.VolumeRemoved):     "stale-down",
		string(invariant.Takeover):          "stale-down",
		freedWhileDown:                      "stale-down",
		purgedUnsettled:                     "stale-down",
		stopAllowed:                         "stale-down",
		string(invariant.ShardRebuilt):      "stale-out",
		string(invariant.ShardMoved):        "stale-out",
		string(invariant.ReplicaDropped):    "stale-out",
		freedWhileOut:                       "stale-out",
		purgedWhileOut:                      "stale-out",
		string(invariant.KeyDropped):        "stale-snapshot",
		string(invariant.SetMissed):         "stale-unsettled",
		string(invariant.RestoreFound):      "stale-snapshot",
		string(invariant.ShardShifted):      "cold-damage",
		string(invariant.RecordRepaired):    "cold-damage",
		string(invariant.TakeoverRepaired):  "stale-sole-node",
		string(invariant.MapApplied):        "failovers",
		string(invariant.LeaseChanged):      "failovers",
		string(invariant.WriteAccepted):     "failovers",
		string(invariant.WriteAcknowledged): "failovers",
		string(invariant.DisksJudged):       "failovers",
		string(invariant.ShardReceived):     "crashes-in-coding",
		string(invariant.SetEncoded):        "crashes-in-coding",
		string(invariant.SetStriped):        "crashes-in-coding",
		string(invariant.RecordsRepointed):  "crashes-in-coding",
		string(invariant.CopiesReplaced):    "crashes-in-coding",
		string(invariant.SetRewritten):      "crashes-in-coding",
		string(invariant.VolumeEmptied):     "crashes-in-coding",
		toleranceTried:                      "crashes-in-coding",
		plainValueSeen:                      "plain-data",
		stopRefused:                         "unsettled-pair",
	}
}

func TestSimulationHasAScheduleForEachMark(t *testing.T) {
	for _, step := range invariant.Steps() {
		if schedulesByMark()[string(step)] == "" {
			t.Errorf("no schedule reaches %q", step)
		}
	}
}

// completeCoverage plays on until every mark is reached and every kind of fault has fired.
func (c *campaign) completeCoverage(t *testing.T) {
	byMark := schedulesByMark()
	for _, mark := range slices.Sorted(maps.Keys(byMark)) {
		s := storedScenario(t, byMark[mark]).schedule
		c.playUntil(t, mark, c.marks, func(try int) schedule {
			s.shape.seed += uint64(try)
			return s
		})
	}
	for _, k := range stepKinds() {
		c.playUntil(t, k.name, c.fired, func(try int) schedule {
			if k.weight == 0 || k.class == classCheck && !(shape{cold: true}).allows(k.name) {
				return storedScheduleWith(t, k.name, try)
			}
			return scheduleOf(k, try)
		})
	}
}

// storedScheduleWith returns a schedule for a kind of step that needs a certain cluster.
func storedScheduleWith(t *testing.T, kind string, try int) schedule {
	for s := range storedScenarios(t) {
		if slices.ContainsFunc(s.steps, func(a action) bool { return a.kind == kind }) {
			s.shape.seed += uint64(try)
			return s.schedule
		}
	}
	t.Fatalf("no schedule in testdata has the step %q", kind)
	return schedule{}
}

func (c *campaign) playUntil(t *testing.T, wanted string, counts map[string]int, next func(try int) schedule) {
	for try := 0; counts[wanted] <= 0 && !t.Failed(); try++ {
		if try == constructedTries {
			t.Errorf("no scenario has reached %q", wanted)
			return
		}
		name := fmt.Sprintf("for-%s-%d", strings.ReplaceAll(wanted, " ", "-"), try)
		c.play(t, scenario{schedule: next(try), name: name}, c.options.ordersFor(name, 1)[0], name)
	}
}

// scheduleOf returns a schedule that gives a healthy cluster one kind of fault a few times.
func scheduleOf(k stepKind, try int) schedule {
	s := schedule{shape: shape{seed: uint64(try), nodes: 3, disks: 2, policy: "copies=2", versions: "none", outAfter: hour}}
	switch k.name {
	case nemesisUnplugRot, nemesisForget:
		s.shape.nodes = 1
		s.shape.disks = 3
	case kindSplit:
		s.shape.nodes = 4
	case "rot-shards", "add-cold", "delete-cold", "age", kindCrashAtMark, kindFailAtMark:
		s.shape.cold = true
	}
	for i := range 3 {
		s.steps = append(s.steps,
			action{kind: "recover"},
			action{label: 1, kind: k.name, node: i, disk: i + try, variant: 3*try + i, pause: time.Second},
			action{label: 1, kind: kindEnd})
	}
	return s
}
