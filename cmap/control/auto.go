package control

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

// KindAutoSet is the kind of AutoSet.
const KindAutoSet Kind = "auto.set"

// AutoParity is the M of every code of the policy auto.
const AutoParity = CopiesDefault - 1

// Auto is what the policy auto means on the cluster's hardware. The primary chooses it (package autocode), so the rule
// may change between releases. The zero value means copies.
type Auto struct {
	Data int `json:"data,omitempty"` // K of new sets; 0 for copies
	// Widest is the largest K that may stay. A wider set survives less than three copies would. Invariant: Data ≤ Widest.
	Widest int    `json:"widest,omitempty"`
	Pooled bool   `json:"pooled,omitempty"` // some node has a capacity pool
	Shape  uint64 `json:"shape,omitempty"`  // fingerprint of the hardware; 0 before the first choice
	// Capped says that Data is lower than the hardware allows, because a node was missing when that grew.
	Capped bool `json:"capped,omitempty"`
	// HeldUnix is when the hardware last changed, in milliseconds, while wider sets wait for further changes. It is 0
	// once they are to be rewritten.
	HeldUnix int64 `json:"held,omitempty"`
}

// Policy returns how new objects are stored.
func (a Auto) Policy() ais.Policy {
	p := ais.Policy{Copies: CopiesDefault, Auto: true}
	if a.Data > 0 {
		p.Data = a.Data
		p.Parity = AutoParity
	}
	return p
}

// Auto returns what the policy auto means now.
func (v *View) Auto() Auto { return v.auto }

// AutoSet records the primary's choice.
type AutoSet struct {
	Auto Auto `json:"auto"`
}

// Kind implements Command.
func (AutoSet) Kind() Kind { return KindAutoSet }

func (c AutoSet) check() error {
	if a := c.Auto; a.Data < 0 || a.Data > a.Widest || a.Widest+AutoParity > ais.ShardsMax {
		return ais.Errorf(ais.Invalid, "invalid code for the policy auto: %d data shards of at most %d", a.Data, a.Widest)
	}
	return nil
}

func (AutoSet) checkLevel(v *View) error { return requireAuto(v) }

func (c AutoSet) apply(next *View, _ ais.ControlIndex) (Result, error) {
	next.auto = c.Auto
	return Result{}, nil
}

func requireAuto(v *View) error {
	return feature.Require(v.level, feature.AutoPolicy, "the policy auto")
}

// checkPolicyLevel refuses the policy that release 0.7.0 would read as two copies.
func checkPolicyLevel(v *View, policy string) error {
	if policy != ais.PolicyAuto || v.level >= feature.AutoPolicy {
		return nil
	}
	// Writers of bucket settings take the kind Precondition for a lost race, and try again.
	return ais.Errorf(ais.Invalid, "%w", requireAuto(v))
}

func (c ConfigSet) checkLevel(v *View) error {
	return checkPolicyLevel(v, c.Values[string(BucketPolicy)])
}

// DefaultPolicy returns the policy that a bucket gets if it asks for none.
func (v *View) DefaultPolicy() string {
	policy := v.Config().Get(BucketPolicy).String()
	if v.level < feature.AutoPolicy {
		return withoutAuto(policy)
	}
	return policy
}

// withoutAuto replaces auto by the copies that it is measured against.
func withoutAuto(policy string) string {
	if policy == ais.PolicyAuto {
		return ais.Policy{Copies: CopiesDefault}.String()
	}
	return policy
}

// checkAutoIsChosen keeps a conversion from taking the missing choice for copies, and unpacking all sets of a bucket.
func (v *View) checkAutoIsChosen(old, b *ais.Bucket) error {
	if b.Policy == ais.PolicyAuto && v.auto.Shape == 0 && v.Policy(old).Data > 0 {
		return ais.NounErrorf(ais.Unavailable, ais.NounBucket, "bucket %q: the policy auto has no code until every target has reported its disks: try again", old.Name)
	}
	return nil
}

// codeCounts is the number of buckets that may have sets with AutoParity.
type codeCounts struct {
	auto     int
	explicit [ais.ShardsMax]int // by K
}

func (c *codeCounts) add(policy string, buckets int) {
	p, _ := ais.ParsePolicy(policy) // a bucket without a policy has copies
	switch {
	case p.Auto:
		c.auto += buckets
	case p.Parity == AutoParity:
		c.explicit[p.Data] += buckets
	}
}

// UsesAuto reports whether some bucket has the policy auto.
func (v *View) UsesAuto() bool { return v.usage.codes.auto > 0 }

// IsAutoSet reports whether a set is taken to belong to a bucket with the policy auto. Its holders know only its code, so
// that is false if any bucket asks for this code by name.
func (v *View) IsAutoSet(set ais.SetID) bool {
	data, parity, ok := set.Shape()
	return ok && v.UsesAuto() && parity == AutoParity && v.usage.codes.explicit[data] == 0
}

// except returns a list without some of its items, or nil if none is left. It does not change the list.
func except[T any](list []T, drop func(T) bool) []T {
	if left := slices.DeleteFunc(slices.Clone(list), drop); len(left) > 0 {
		return left
	}
	return nil
}
