//go:build simulation

package thrash

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

const hour = 3600 // an out_after that no fault reaches

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func except[T comparable](all []T, one T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return x == one })
}

// breadth says how many nodes, kinds of faults and steps a seed has. Narrow ones are cheap, and repeat the few faults
// that a bug may need. Wide ones reach the states that take many steps.
type breadth int

const (
	narrow breadth = iota
	medium
	wide
)

// drawSchedule returns the scenario of a seed. Its features, settings and kinds of faults are drawn independently.
func drawSchedule(seed uint64) schedule {
	random := rand.New(rand.NewPCG(seed, 0))
	if random.IntN(5) == 0 {
		return drawTrial(random, seed)
	}
	b := oneOf(random, slices.Concat(slices.Repeat([]breadth{narrow}, 13), slices.Repeat([]breadth{medium}, 6), []breadth{wide})...)
	c := drawShape(random, seed, b)
	s := drawSteps(random, c, drawKinds(random, c, b), b)
	if c.allowsLiveCopy() && random.IntN(2) == 0 {
		s = s.with(random, s.newAction(random, kindLiveCopy))
	}
	if random.IntN(8) == 0 {
		s = s.with(random, s.newAction(random, kindBrim))
	}
	return s
}

// drawSteps aims most faults at the same node, because a uniform choice would rarely combine the few that a bug needs.
func drawSteps(random *rand.Rand, c shape, urn []stepKind, b breadth) schedule {
	s := schedule{shape: c}
	victim := random.IntN(c.nodes)
	overlapMax := oneOf(random, 2, 3, 4) // faults that last at the same time
	steps := oneOf(random, map[breadth][]int{narrow: {8, 12, 16, 20}, medium: {20, 30, 45}, wide: {90, 180}}[b]...)
	var lasting []int
	for range steps {
		if random.IntN(overlapMax) < len(lasting) {
			i := random.IntN(len(lasting))
			s.steps = append(s.steps, action{label: lasting[i], kind: kindEnd, pause: drawPause(random)})
			lasting = slices.Delete(lasting, i, i+1)
			continue
		}
		if random.IntN(3) == 0 {
			victim = random.IntN(c.nodes + 1)
		}
		k := oneOf(random, urn...)
		a := s.newAction(random, k.name)
		a.node = victim
		if k.lasts {
			lasting = append(lasting, a.label)
		}
		s.steps = append(s.steps, a)
	}
	if c.unfinalized && random.IntN(3) > 0 {
		s = s.with(random, s.newAction(random, kindFinalize))
	}
	return s
}

// newAction draws the details of a step whose label the schedule does not have yet.
func (s schedule) newAction(random *rand.Rand, kind string) action {
	return action{label: len(s.steps) + 1, kind: kind, node: random.IntN(s.shape.nodes), disk: random.IntN(12), variant: random.IntN(1000), pause: drawPause(random)}
}

// with inserts a run of steps anywhere.
func (s schedule) with(random *rand.Rand, steps ...action) schedule {
	s.steps = slices.Insert(s.steps, random.IntN(len(s.steps)+1), steps...)
	return s
}

func drawShape(random *rand.Rand, seed uint64, b breadth) shape {
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	c := shape{seed: seed, nodes: oneOf(random, 1, 1, 1, 2, 3, 3, 3, 3, 4, 4, 5, 6), disks: oneOf(random, 1, 2, 2, 3), versions: "none",
		outAfter: oneOf(random, 3, hour, hour), settings: drawSettings(random)}
	if b == narrow {
		c.nodes = oneOf(random, 1, 1, 1, 2, 3, 3)
	}
	if c.nodes == 1 {
		c.disks++
	}
	c.policy = oneOf(random, append(c.policies(), "copies=1")...)
	if !oneIn(3) {
		c.policy = policyAuto
	}
	if c.policy == policyAuto && c.nodes == 1 {
		c.disks = oneOf(random, 3, 4, 4, 5, 6)
	}
	if c.nodes == 3 && c.disks == 2 && oneIn(5) {
		c.filled = 50
	}
	if oneIn(3) {
		c.versions = c.drawPolicy(random)
	}
	c.pooled = c.allowsPools() && oneIn(3)
	c.zoned = c.nodes >= zoneCount && oneIn(6)
	c.cold = !oneIn(5)
	c.aged = c.cold && oneIn(4)
	c.feed = oneIn(5)
	c.undo = oneIn(4)
	c.compressed = oneIn(2)
	c.extents = c.filled == 0 && oneIn(3)
	c.medium = c.filled == 0 && oneIn(3)
	c.parts = c.filled == 0 && oneIn(3)
	c.ranges = oneIn(2)
	c.locked = oneIn(5)
	c.expiring = oneIn(5)
	c.unfinalized = oneIn(5)
	return c
}

// drawPolicy returns the policy of another bucket, or a new one. A scenario that begins with auto mostly keeps to it.
func (c shape) drawPolicy(random *rand.Rand) string {
	if c.policy == policyAuto && random.IntN(3) > 0 {
		return policyAuto
	}
	return oneOf(random, c.policies()...)
}

// policies returns those that the cluster can follow, the common ones repeatedly.
func (c shape) policies() []string {
	all := []string{"copies=2", "copies=2", "copies=2", "ec=1+1"}
	if c.nodes >= 3 || c.nodes == 1 && c.disks >= 3 {
		all = append(all, "copies=3", "ec=2+1", "ec=2+1")
	}
	if c.nodes >= 3 && c.disks >= 2 {
		all = append(all, "ec=4+2")
	}
	return all
}

// allows reports whether a kind of step can ever apply.
func (c shape) allows(kind string) bool {
	switch kind {
	case nemesisPartition, nemesisLossy, "clock", nemesisTruncate, nemesisRollback, nemesisLose, nemesisJoin, nemesisMaintenance, nemesisPrimary, "absence", "isolate":
		return c.nodes > 1
	case "lasting":
		return c.nodes >= 3
	case kindSplit:
		return c.nodes >= 4
	case "pool":
		return c.allowsPools()
	case nemesisUnplugRot:
		return c.nodes == 1
	case "add-cold", "delete-cold", "age", kindCrashAtMark, kindFailAtMark:
		return c.cold
	case "snapshot", "ransack", "restore-snapshot":
		return c.undo
	case "put-extents":
		return c.extents
	case "put-medium":
		return c.medium
	case "put-parts":
		return c.parts
	case "try-locks":
		return c.locked
	case "expire":
		return c.expiring
	}
	return true
}

// drawKinds returns the checks and some kinds of faults, each as often as its weight says. At least half are faults.
func drawKinds(random *rand.Rand, c shape, b breadth) []stepKind {
	var checks, faults []stepKind
	for _, k := range stepKinds() {
		switch {
		case k.weight == 0 || !c.allows(k.name):
		case k.class == classCheck:
			checks = append(checks, k)
		default:
			faults = append(faults, k)
		}
	}
	random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	if b == narrow {
		faults = faults[:oneOf(random, 2, 3)]
	} else {
		faults = faults[:len(faults)/oneOf(random, 2, 2, 4)]
	}
	if b != narrow && c.policy == policyAuto && random.IntN(2) == 0 { // these change its code
		faults = append(faults, *kindNamed("attach"), *kindNamed("drain"), *kindNamed(nemesisJoin))
	}
	if c.cold && random.IntN(4) == 0 {
		faults[0] = *kindNamed(oneOf(random, kindCrashAtMark, kindFailAtMark))
	}
	checks = byWeight(checks)
	faults = byWeight(faults)
	return slices.Concat(checks, slices.Repeat(faults, 1+len(checks)/len(faults)))
}

func byWeight(kinds []stepKind) (urn []stepKind) {
	for _, k := range kinds {
		urn = append(urn, slices.Repeat([]stepKind{k}, k.weight)...)
	}
	return urn
}

// drawPause is mostly too short for the cluster to react, and sometimes long enough for a node to be marked out.
func drawPause(random *rand.Rand) time.Duration {
	longest := oneOf(random, 1, 1, 1, 1, 10, 10, 50, 50, 200, 500, 1000, 4000)
	return time.Duration(random.IntN(longest)) * time.Millisecond
}

func TestSimulationDrawsEveryFaultAndPairOfFeatures(t *testing.T) {
	var entries []played
	for seed := range uint64(1500) {
		s := drawSchedule(seed)
		read, err := parseSchedule(s.String())
		if err != nil || read.shape != s.shape || !slices.Equal(read.steps, s.steps) {
			t.Fatalf("got the error %v and\n%vfrom\n%v", err, read, s)
		}
		entry := played{Features: s.shape.features(), Fired: map[string]int{}}
		for _, a := range s.steps {
			entry.Fired[a.kind]++
		}
		entries = append(entries, entry)
	}
	_, kinds, pairs := unreached(entries)
	for _, kind := range kinds {
		if kindNamed(kind).class != classCheck {
			t.Errorf("no seed has the fault %q", kind)
		}
	}
	if len(pairs) > 0 {
		t.Errorf("no seed has the pairs %v of the features %v", pairs, slices.Sorted(maps.Keys(shape{}.switches())))
	}
}
