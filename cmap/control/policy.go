package control

import (
	"cmp"

	"github.com/ais/ais"
)

// copiesUnsaid is how many copies a bucket has that names no policy. It is for ever: the objects of such a
// bucket lie by it. New buckets always name one, see Buckets.CreateBucket.
const copiesUnsaid = 2

// CopiesDefault is the copy count of the default of BucketPolicy. A cluster that is too small for it gets no warning.
const CopiesDefault = 3

// Copies is how many copies a bucket's objects have; of a policy with erasure coding, how many they have
// until they are coded. During a policy change it is the lowest count that any record may have.
func (v *View) Copies(b *ais.Bucket) int {
	if h := v.histories[b.ID]; h != nil {
		return h.Least()
	}
	return copiesOf(b.Policy)
}

// PolicyOfNew is the Policy of a bucket that has the default.
func (v *View) PolicyOfNew() ais.Policy { return v.Policy(&ais.Bucket{Policy: v.DefaultPolicy()}) }

// Policy is how a bucket's objects are protected. For the policy auto, it has the code of new sets.
func (v *View) Policy(b *ais.Bucket) ais.Policy {
	p, err := ais.ParsePolicy(b.Policy)
	if err != nil {
		return ais.Policy{Copies: copiesUnsaid}
	}
	if p.Auto {
		return v.auto.Policy()
	}
	return p
}

func copiesOf(policy string) int {
	p, err := ais.ParsePolicy(policy)
	if err != nil {
		return copiesUnsaid // "", which is the one that check lets through
	}
	return p.Copies
}

// MinCopies is on how many disks a write must be before it is acknowledged.
func (v *View) MinCopies(b *ais.Bucket) int { return b.WriteMinimum(v.Copies(b)) }

// CopiesMost is the most copies that any bucket has, and at least two.
func (v *View) CopiesMost() int {
	most := copiesUnsaid
	for c, buckets := range v.usage.copies {
		if buckets > 0 {
			most = max(most, c)
		}
	}
	return most
}

// CheckState reports why c must not be proposed in the state of v, though the state could take it. A bucket
// keeps its object lock, and then its versions.
func CheckState(v *View, c Command) error {
	if set, ok := c.(ConfigSet); ok {
		return cmp.Or(v.checkDomains(set), v.checkStatusReceiver(set))
	}
	if put, ok := c.(PolicyPut); ok && len(v.QualifyRole(put.Policy.Name)) > 0 {
		return ais.NounErrorf(ais.Precondition, ais.NounUser, "policy %q: another request has just attached the role of this name; try again", put.Policy.Name)
	}
	update, ok := c.(BucketUpdate)
	if !ok {
		return nil
	}
	old, ok := v.BucketByID(update.Bucket.ID)
	if !ok {
		return nil // the state will say so
	}
	if err := cmp.Or(CheckBackend(&update.Bucket), v.checkAutoIsChosen(old, &update.Bucket)); err != nil {
		return err
	}
	if _, locks := old.ObjectLock(); locks {
		if _, still := update.Bucket.ObjectLock(); !still || update.Bucket.Versioning != ais.VersioningEnabled {
			return ais.NounErrorf(ais.Invalid, ais.NounLock, "bucket %q has object lock: neither object lock nor versioning can be switched off", old.Name)
		}
	}
	return nil
}
