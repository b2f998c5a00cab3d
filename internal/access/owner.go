package access

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

// The properties of a bucket that mark its owner. Each holds a canonical id, and counts only while that is the owner's.
const (
	// AssignedProperty gives the owner access whatever its policies allow.
	AssignedProperty = "owner.assigned"
	// UnreviewedProperty says that an upgrade has made the assignment, and that no administrator has confirmed it.
	UnreviewedProperty = "owner.unreviewed"
)

// Assigned reports whether a bucket was assigned to its owner.
func Assigned(b *ais.Bucket) bool { return b.Owner != "" && b.Properties[AssignedProperty] == b.Owner }

// Unreviewed reports whether only an upgrade has assigned a bucket to its owner.
func Unreviewed(b *ais.Bucket) bool {
	return Assigned(b) && b.Properties[UnreviewedProperty] == b.Owner
}

// Owns reports whether the user, who may be nil, has access to a bucket as its owner. value is as in Request.
func (u *User) Owns(b *ais.Bucket, value func(key string) []string) bool {
	if u == nil || u.ID != b.Owner {
		return false
	}
	return u.Root || u.KeepsBuckets || Assigned(b) || u.MayCreate(b.Name, value)
}

// MayCreate reports whether the user's own policies allow s3:CreateBucket on a name; see policy.Policy.Standing.
func (u *User) MayCreate(bucket string, value func(key string) []string) bool {
	q := policy.Request{Action: "s3:CreateBucket", Resource: policy.ResourcePrefix + bucket, Value: value}
	u.describe(&q)
	allowed := false
	for _, p := range u.Policies {
		decision := p.Standing(&q)
		if decision == policy.Deny {
			return false
		}
		allowed = allowed || decision == policy.Allow
	}
	return allowed
}

// owns reports whether r comes from root, or from the owner of an existing bucket who has access to it.
func (r *Request) owns() bool {
	if r.User == nil || r.Bucket == nil || r.Bucket.ID == 0 {
		return false
	}
	return r.User.Root || r.User.Owns(r.Bucket, r.Value)
}

// grantee returns the user as ACLs see it. A canned ACL names the bucket's owner, so one whose access has ended counts
// only as one of the authenticated users.
func (r *Request) grantee() *User {
	if r.User != nil && r.User.ID == r.Bucket.Owner && !r.owns() {
		return &User{ID: AuthenticatedUsers}
	}
	return r.User
}
