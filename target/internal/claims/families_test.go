package claims

import (
	"testing"

	"github.com/ais/ais/test/testsize"
)

// Each test enumerates one family of traces. All events on all shapes give too many states at six events, so a
// family limits the kinds of faults, their number or the shapes. Recovery events are never limited. Every state is also
// followed by the end of all faults. docs/internals/simulation.md says what the model leaves out.
// The small size of a family is enough to kill its mutants.

func TestEveryPairOfEvents(t *testing.T) {
	enumerate(t, family{shapes: shapes("123", "123", "123"), kinds: everything, events: 2, faults: 2})
}

func TestEverySingleFault(t *testing.T) {
	enumerate(t, family{shapes: shapes("123", "123", "123"), kinds: everything, events: 6, faults: 1})
}

func TestDisksOfOneNode(t *testing.T) {
	enumerate(t, family{shapes: shapes("1", "23", "123"), kinds: diskFails | diskForgotten | diskRots, events: testsize.Pick(5, 6), faults: 3})
}

func TestNodesThatComeAndGo(t *testing.T) {
	enumerate(t, family{shapes: shapes("3", "1", "12"), kinds: nodeStops | nodeLeaves | diskRots, events: testsize.Pick(4, 6), faults: 3, faulty: 1})
}

func TestDisksWhileANodeIsAway(t *testing.T) {
	enumerate(t, family{shapes: shapes("2", "2", "12"), kinds: nodeStops | nodeLeaves | diskFails, events: testsize.Pick(4, 6), faults: 3, faulty: 1})
}

func TestGrowth(t *testing.T) {
	enumerate(t, family{shapes: shapes("2", "23", "23"), kinds: nodeStops | nodeJoins | nodeForgotten | diskAttached | diskFails, events: testsize.Pick(4, 6), faults: 2})
}

func TestRestores(t *testing.T) {
	enumerate(t, family{shapes: shapes("2", "2", "2"), kinds: nodeStops | diskFails | diskRots | nodeRestored | snapshotTaken, events: testsize.Pick(4, 6), faults: 3})
}

func TestDoubtedWrites(t *testing.T) {
	enumerate(t, family{shapes: shapes("23", "2", "23"), kinds: nodeStops | nodeDoubts | diskFails, events: testsize.Pick(4, 6), faults: 2})
}

func TestPolicies(t *testing.T) {
	enumerate(t, family{shapes: shapes("12", "2", testsize.Pick("12", "123")), kinds: diskFails | nodeRestored | bucketCreated | policyChanged, events: testsize.Pick(5, 6), faults: 3, faulty: 1})
}

func TestPoliciesWhileANodeIsAway(t *testing.T) {
	enumerate(t, family{shapes: shapes("23", "2", "123"), kinds: nodeStops | nodeLeaves | diskFails | bucketCreated | policyChanged, events: testsize.Pick(4, 6), faults: 2})
}

func TestCrashesOfOneNode(t *testing.T) {
	enumerate(t, family{shapes: shapes("1", "2", "12"), kinds: diskFails | diskAttached | diskRots | policyChanged, events: testsize.Pick(4, 6), faults: 2, crashes: 1})
}

func TestCrashesOfTwoNodes(t *testing.T) {
	enumerate(t, family{shapes: shapes("2", "2", testsize.Pick("1", "12")), kinds: nodeStops | nodeLeaves | diskFails, events: testsize.Pick(5, 6), faults: 2, crashes: 1, faulty: 1})
}

func TestCrashesInEverySingleFault(t *testing.T) {
	enumerate(t, family{shapes: shapes("123", "123", "123"), kinds: everything, events: 2, faults: 1, crashes: 1})
}

func TestCrashesOfThreeDisks(t *testing.T) {
	enumerate(t, family{shapes: shapes("1", "3", "2"), kinds: diskFails, events: testsize.Pick(5, 6), faults: 2, crashes: 1})
}

func TestPolicyChangeAfterAStandIn(t *testing.T) {
	enumerate(t, family{shapes: shapes("2", "2", "1"), kinds: nodeStops | diskFails | policyChanged, events: testsize.Pick(5, 6), faults: 3, faulty: 1})
}

func TestFormerReplicas(t *testing.T) {
	enumerate(t, family{shapes: shapes("3", "2", "12"), kinds: nodeStops | nodeDrains | diskFails, events: testsize.Pick(4, 6), faults: 3})
}
