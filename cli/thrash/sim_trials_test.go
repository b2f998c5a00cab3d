//go:build simulation

package thrash

import (
	"math/rand/v2"
	"slices"
)

// trial is a kind of fault with demands of its own, which only some clusters can meet. It begins and ends with a healthy one.
type trial struct {
	kind     string
	variants []int // nil: any
	fits     func(shape) bool
}

func trials() []trial {
	redundant := func(c shape) bool { return c.policy != "copies=1" && !c.pooled && c.filled == 0 }
	patient := func(c shape) bool { return redundant(c) && c.outAfter >= hour } // no node is marked out
	peers := func(c shape) bool { return patient(c) && c.nodes >= 3 }
	zones := func(c shape) bool { return patient(c) && c.zoned }
	onlyCopies := func(c shape) bool {
		otherBuckets := c.cold || c.undo || c.versions != "none" || c.hasLargeBucket() || c.locked || c.expiring
		return redundant(c) && (c.policy == "copies=2" || c.policy == "copies=3") && !otherBuckets && !c.zoned
	}
	sixDisks := func(c shape) bool { return patient(c) && c.nodes == 3 && c.disks == 2 }
	return []trial{
		{"renew-node", nil, func(c shape) bool { return redundant(c) && c.nodes >= 3 && c.outAfter < hour }},
		{"renew-disk", nil, func(c shape) bool { return redundant(c) && c.disks >= 3 }},
		{"lose-zone", nil, zones},
		{"distance", nil, zones},
		{"bad-link", nil, peers},
		{"weak-link", nil, peers},
		{"needed-link", []int{0, 4}, func(c shape) bool { return patient(c) && c.nodes == 5 && c.policy == "copies=2" && !c.zoned }},
		{"ask-after-isolation", nil, func(c shape) bool { return patient(c) && c.nodes == 2 && c.disks >= 2 }},
		{"rot-before-seal", nil, func(c shape) bool { return redundant(c) && c.nodes == 1 }},
		{"rot-replaced", nil, func(c shape) bool { return c.nodes == 1 && c.policy == "copies=2" }},
		{"wear-out", nil, func(c shape) bool { return peers(c) && c.disks == 3 && c.cold }},
		{"revert-and-crash", nil, sixDisks},
		{"revert-and-ask", nil, func(c shape) bool { return sixDisks(c) && c.policy == "copies=2" }},
		{"slow-rebuild", []int{0, 1}, peers},
		{"lose-unasked", nil, func(c shape) bool {
			return onlyCopies(c) && (c.nodes == 2 || c.nodes == 3) && c.outAfter < hour && !c.feed
		}},
		{"leave-with-remnant", nil, func(c shape) bool { return patient(c) && c.nodes == 2 && c.cold }},
		{"outlive-peers", []int{0, 1}, func(c shape) bool {
			return onlyCopies(c) && c.nodes == 3 && c.policy == "copies=2" && c.outAfter < hour
		}},
		{"restore-export", nil, func(c shape) bool { return patient(c) && c.nodes <= 3 && !c.feed }},
		{"trial-restore", nil, func(c shape) bool { return patient(c) && c.nodes == 3 }},
	}
}

// changesLayout reports whether a kind of step may leave other disks or policies than the shape has.
func changesLayout(k stepKind) bool {
	return slices.Contains([]string{nemesisPolicy, "attach", nemesisUnplugRot, kindCrashAtMark, kindFailAtMark}, k.name)
}

// drawTrial returns a short scenario with one trial among other faults.
func drawTrial(random *rand.Rand, seed uint64) schedule {
	t := oneOf(random, trials()...)
	c := drawShape(random, seed, medium)
	for !t.fits(c) {
		c = drawShape(random, seed, medium)
	}
	s := drawSteps(random, c, slices.DeleteFunc(drawKinds(random, c, narrow), changesLayout), narrow)
	step := s.newAction(random, t.kind)
	if t.variants != nil {
		step.variant = oneOf(random, t.variants...)
	}
	calm := action{kind: "recover"}
	return s.with(random, calm, step, calm)
}
