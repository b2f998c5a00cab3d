package control

import (
	"cmp"
	"maps"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// assignOwner gives a bucket to a user. Root needs no mark.
func assignOwner(v *View, b *ais.Bucket, owner string) {
	b.Owner = owner
	if v.level < feature.LapsingOwnership {
		return
	}
	properties := map[string]string{} // the old ones are shared
	maps.Copy(properties, b.Properties)
	delete(properties, access.UnreviewedProperty)
	delete(properties, access.AssignedProperty)
	if owner != RootUser(v).ID && owner != access.RootID {
		properties[access.AssignedProperty] = owner
	}
	b.Properties = nil // as a snapshot would have it
	if len(properties) > 0 {
		b.Properties = properties
	}
}

// keepOwners assigns the buckets whose owners would lose their access at feature.LapsingOwnership, and marks them for
// review. Lower levels do not record whether an owner has created a bucket or was given it.
//
// It is part of the command that raises the level, so no request finds the new rule without the marks.
func keepOwners(next *View, at ais.ControlIndex) {
	ownerOf := ownerFinder(next)
	var marked []*ais.Bucket
	for _, old := range next.byID {
		name := old.Name
		if IsRemoved(old) {
			name = FormerName(old)
		}
		owner := ownerOf(old.Owner)
		if owner == nil || owner.MayCreate(name, lastingFacts(owner)) {
			continue
		}
		b := *old
		assignOwner(next, &b, b.Owner)
		b.Properties[access.UnreviewedProperty] = b.Owner
		if !b.Deleting { // the command that ends the delete names the revision
			b.Revision = at
		}
		marked = append(marked, &b)
	}
	if len(marked) > 0 {
		next.replaceBuckets(marked...)
		next.grantIndex = at
	}
}

// ownerFinder returns a function that finds a user with its policies by canonical id. That returns nil for root, and for
// a user who was removed.
func ownerFinder(v *View) func(id string) *access.User {
	stored := map[string]*User{}
	for _, u := range v.users {
		stored[u.ID] = u
	}
	resolver := NewResolver(v)
	parse := memoized(func(document string) *policy.Policy {
		p, _ := policy.Parse([]byte(document)) // one that cannot be read says nothing
		return p
	})
	return memoized(func(id string) *access.User {
		record := stored[id]
		if record == nil && access.IsExternal(id) {
			record, _ = resolver.resolve(id)
		}
		if record == nil || record.ID != id || record.Name == access.RootName || id == RootUser(v).ID || id == access.RootID {
			return nil
		}
		u := &access.User{ID: id, Name: record.Name}
		for _, attached := range PoliciesOf(v, record) {
			if p := parse(attached.Document); p != nil {
				u.Policies = append(u.Policies, p)
			}
		}
		return u
	})
}

// lastingFacts has no time and no connection, so an Allow that needs those does not spare its buckets the mark.
func lastingFacts(u *access.User) func(key string) []string {
	facts := map[string][]string{"aws:username": {u.Name}, "aws:userid": {u.ID}}
	return func(key string) []string { return facts[key] }
}

func (c BucketCreate) checkLevel(v *View) error { return checkBucketLevel(v, &c.Bucket) }
func (c BucketUpdate) checkLevel(v *View) error { return checkBucketLevel(v, &c.Bucket) }

func checkBucketLevel(v *View, b *ais.Bucket) error {
	return cmp.Or(checkAccessLevel(v, b), checkCompressionLevel(v, b), checkPolicyLevel(v, b.Policy))
}

// checkAccessLevel refuses the access settings that release 0.7.0 does not know. It could not read such a policy, and
// would then let nobody into the bucket.
func checkAccessLevel(v *View, b *ais.Bucket) error {
	if b.Properties[access.AssignedProperty] != "" && v.level < feature.LapsingOwnership {
		return feature.Require(v.level, feature.LapsingOwnership, "an assigned owner")
	}
	document := b.Properties[access.PolicyProperty]
	if document == "" || v.level >= feature.CreationKey {
		return nil
	}
	p, err := policy.LoadBucket([]byte(document), b.Name)
	if err == nil && p.Asks(policy.CreationKey) {
		// Writers of bucket settings take the kind Precondition for a lost race, and try again.
		return ais.Errorf(ais.Invalid, "%w", feature.Require(v.level, feature.CreationKey, "s3:ObjectCreationOperation in a bucket policy"))
	}
	return nil
}
