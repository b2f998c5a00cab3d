//go:build simulation

package thrash

import (
	"math/rand/v2"
	"slices"
	"time"
)

const hour = 3600 // an out_after that no fault reaches

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func except[T comparable](all []T, one T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return x == one })
}

// drawSchedule returns the scenario of a seed. Each uses only some kinds of faults, and most of its faults hit the same
// node, because a uniform choice would rarely combine the few that a bug needs.
func drawSchedule(seed uint64) schedule {
	random := rand.New(rand.NewPCG(seed, 0))
	s := schedule{shape: drawShape(random, seed)}
	urn := drawKinds(random, s.shape)
	victim := random.IntN(s.shape.nodes)
	overlapMax := oneOf(random, 2, 3, 4) // faults that last at the same time
	steps := oneOf(random, 20, 20, 30, 45, 45, 90, 180)
	var lasting []int
	for label := 1; label <= steps; label++ {
		a := action{label: label, pause: drawPause(random)}
		if random.IntN(overlapMax) < len(lasting) {
			i := random.IntN(len(lasting))
			a.kind = kindEnd
			a.label = lasting[i]
			lasting = slices.Delete(lasting, i, i+1)
			s.steps = append(s.steps, a)
			continue
		}
		if random.IntN(3) == 0 {
			victim = random.IntN(s.shape.nodes + 1)
		}
		k := oneOf(random, urn...)
		a.kind = k.name
		a.node = victim
		a.disk = random.IntN(12)
		a.variant = random.IntN(1000)
		if k.lasts {
			lasting = append(lasting, label)
		}
		s.steps = append(s.steps, a)
	}
	if random.IntN(4) == 0 {
		s = s.withUndo()
	}
	if random.IntN(4) == 0 {
		brim := action{label: len(s.steps) + 1, kind: kindBrim, node: victim}
		s.steps = slices.Insert(s.steps, random.IntN(len(s.steps)), brim)
	}
	return s
}

func drawShape(random *rand.Rand, seed uint64) shape {
	c := shape{seed: seed, nodes: oneOf(random, 1, 1, 1, 2, 3, 3, 3, 3, 4, 4, 5, 6), disks: oneOf(random, 1, 2, 2, 3), versions: "none",
		outAfter: oneOf(random, 3, hour, hour), feed: random.IntN(5) == 0, cold: true, aged: random.IntN(2) == 0}
	if c.nodes == 1 {
		c.disks++
	}
	c.policy = oneOf(random, append(c.policies(), "copies=1")...)
	if random.IntN(3) > 0 {
		c.policy = policyAuto
	}
	if c.policy == policyAuto && c.nodes == 1 {
		c.disks = oneOf(random, 3, 4, 4, 5, 6)
	}
	if c.nodes == 3 && c.disks == 2 && random.IntN(5) == 0 {
		c.filled = 50
	}
	if random.IntN(3) == 0 {
		c.versions = c.drawPolicy(random)
	}
	c.pooled = c.allowsPools() && random.IntN(3) == 0
	c.compressed = random.IntN(2) == 0
	c.zoned = c.nodes >= zoneCount && random.IntN(6) == 0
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

// drawKinds returns the checks, and a half, a quarter or three of the kinds of faults, each as often as its weight says.
func drawKinds(random *rand.Rand, c shape) (urn []stepKind) {
	needPeers := []string{nemesisPartition, nemesisLossy, "clock", nemesisTruncate, nemesisRollback, nemesisLose, nemesisJoin, nemesisMaintenance, nemesisPrimary, "absence",
		"isolate", kindSplit, "lasting"}
	var checks, faults []stepKind
	for _, k := range stepKinds() {
		switch {
		case k.weight == 0, c.nodes == 1 && slices.Contains(needPeers, k.name):
		case k.class == classCheck:
			checks = append(checks, k)
		default:
			faults = append(faults, k)
		}
	}
	random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	faults = faults[:oneOf(random, len(faults)/2, len(faults)/2, len(faults)/4, 3)]
	if c.policy == policyAuto && random.IntN(2) == 0 { // these change its code
		faults = append(faults, *kindNamed("attach"), *kindNamed("drain"), *kindNamed(nemesisJoin))
	}
	for _, k := range slices.Concat(checks, faults) {
		urn = append(urn, slices.Repeat([]stepKind{k}, k.weight)...)
	}
	return urn
}

// drawPause is mostly too short for the cluster to react, and sometimes long enough for a node to be marked out.
func drawPause(random *rand.Rand) time.Duration {
	longest := oneOf(random, 1, 1, 1, 1, 10, 10, 50, 50, 200, 500, 1000, 4000)
	return time.Duration(random.IntN(longest)) * time.Millisecond
}
