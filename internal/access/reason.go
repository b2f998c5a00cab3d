package access

import (
	"cmp"
	"fmt"

	"github.com/ais/ais/internal/policy"
)

// Source is the kind of rule that decides a request.
type Source string

// The sources of decisions.
const (
	ByRoot          Source = "root"
	ByOwner         Source = "owner"
	ByACL           Source = "acl"
	ByBucketPolicy  Source = "bucket_policy"
	ByUserPolicy    Source = "user_policy"
	BySessionPolicy Source = "session_policy"
	ByKeyPolicy     Source = "key_policy"
	ByPublicBlock   Source = "public_access_block"
	ByObjectOwner   Source = "object_owner"
	ByDefault       Source = "default"     // nothing allows the request
	ByRestriction   Source = "restriction" // a rule outside the judge, such as that for a bucket under import
)

var sourceTexts = map[Source]string{
	ByRoot:          "the rights of root",
	ByOwner:         "ownership of the bucket",
	ByACL:           "an ACL",
	ByBucketPolicy:  "the bucket policy",
	ByUserPolicy:    "a policy of the user",
	BySessionPolicy: "the policy of the session",
	ByKeyPolicy:     "the policy of the access key",
	ByPublicBlock:   "the public access block",
	ByObjectOwner:   "the ACL of another user's object",
	ByDefault:       "default: no policy, ownership or ACL allows it",
	ByRestriction:   "a built-in restriction",
}

// Reason says what has decided a request.
type Reason struct {
	Source    Source
	Policy    string            // the name of a user's policy
	Statement *policy.Statement // nil unless one statement has decided
}

// String completes "allowed by" or "denied by".
func (r Reason) String() string {
	source := cmp.Or(r.Policy, sourceTexts[r.Source])
	if r.Statement == nil {
		return source
	}
	return fmt.Sprintf("statement %d of %s", r.Statement.Number, source)
}

// because records a reason, if the request asks for one. The last one counts.
func (r *Request) because(why Reason) {
	if r.Why != nil {
		*r.Why = why
	}
}

// Exposed reports whether the bucket's policy or ACL allows anonymous callers something.
func (r *Rules) Exposed() bool {
	return r.Public && !r.Block.RestrictPublicBuckets || r.ExposedByACL()
}

// ExposedByACL reports whether the bucket's ACL allows anonymous callers something.
func (r *Rules) ExposedByACL() bool {
	for _, g := range r.ACL {
		if g.To == AllUsers {
			return r.Ownership.ACLs() && !r.Block.IgnorePublicAcls
		}
	}
	return false
}
