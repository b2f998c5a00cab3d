package access

import (
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

// Request is one action that somebody wants to do.
type Request struct {
	User    *User          // nil: nobody
	Session *policy.Policy // the most that temporary credentials allow; nil: no less than the user
	Action  string         // "s3:GetObject"
	Bucket  *ais.Bucket    // nil: the service. Of one that is to be made it has only the name
	Key     string         // "" for actions on buckets
	New     bool           // the action is on an object that the same request creates
	// Object gives the object as it is, or an error; it is asked only where the answer hangs on it. nil: there is none.
	Object func() (*ais.Object, error)
	// Value gives the values of a condition key in lower case; nil: there are none.
	Value func(key string) []string
	// Why, unless it is nil, receives the reason of the answer.
	Why *Reason
}

// Judge decides. It is safe for any number of goroutines.
type Judge struct {
	plain  *Rules // of buckets that say nothing
	cache  rulesCache
	cached atomic.Int64 // bytes of policy text parsed into cache
}

// NewJudge makes a judge; ownership is that of buckets that say nothing about it.
func NewJudge(ownership Ownership) *Judge {
	if plain[ownership] == nil {
		ownership = BucketOwnerEnforced
	}
	return &Judge{plain: plain[ownership]}
}

// Allow is nil if r is allowed. Else its error is of kind Denied, with the noun policy if something denies it explicitly.
func (j *Judge) Allow(r *Request) error {
	root := r.User != nil && r.User.Root && r.Session == nil
	if r.Bucket == nil || r.Bucket.ID == 0 {
		if root {
			r.because(Reason{Source: ByRoot})
			return nil
		}
		return j.judge(r, j.plain)
	}
	rules, err := j.Rules(r.Bucket)
	if err != nil {
		if root && onPolicy(r.Action) {
			r.because(Reason{Source: ByRoot})
			return nil // somebody must be able to mend it
		}
		return err
	}
	if root && rules.Policy == nil {
		r.because(Reason{Source: ByRoot})
		return nil
	}
	return j.judge(r, rules)
}

// onPolicy are the actions that no policy can take from those who own the bucket.
func onPolicy(action string) bool {
	return action == "s3:GetBucketPolicy" || action == "s3:PutBucketPolicy" || action == "s3:DeleteBucketPolicy"
}

func (j *Judge) judge(r *Request, rules *Rules) error {
	q := policy.Request{Action: r.Action, Resource: resource(r), Value: r.Value}
	if r.User != nil {
		r.User.describe(&q)
	}
	made := r.Bucket != nil && r.Bucket.ID != 0
	allowed := r.User != nil && r.User.Root
	r.because(Reason{Source: ByDefault})
	if allowed {
		r.because(Reason{Source: ByRoot})
	}
	if rules.Policy != nil {
		switch decision, statement := rules.Policy.Decide(&q); {
		case decision == policy.Deny && (!onPolicy(r.Action) || !r.owns()):
			r.because(Reason{Source: ByBucketPolicy, Statement: statement})
			return denied(r, &q, "resource")
		case decision != policy.Allow || allowed:
		case rules.Block.RestrictPublicBuckets && rules.Public && r.User == nil:
			r.because(Reason{Source: ByPublicBlock})
		case j.foreign(r, rules):
			r.because(Reason{Source: ByObjectOwner})
		default:
			r.because(Reason{Source: ByBucketPolicy, Statement: statement})
			allowed = true
		}
	}
	if r.User != nil {
		for _, p := range r.User.Policies {
			switch decision, statement := p.Decide(&q); {
			case decision == policy.Deny:
				r.because(Reason{Source: ByUserPolicy, Policy: p.Name(), Statement: statement})
				return denied(r, &q, "identity")
			case decision == policy.Allow && !allowed:
				r.because(Reason{Source: ByUserPolicy, Policy: p.Name(), Statement: statement})
				allowed = true
			}
		}
	}
	switch {
	case allowed:
	case r.owns() && !j.foreign(r, rules):
		r.because(Reason{Source: ByOwner})
	case made && rules.Ownership.ACLs() && j.granted(r, rules):
		r.because(Reason{Source: ByACL})
	case made && rules.Yields && shared(r, rules):
		r.because(Reason{Source: ByACL})
	default:
		return ais.Errorf(ais.Denied, "Access Denied")
	}
	if err := narrow(r, &q, r.Session, BySessionPolicy, "session"); err != nil || r.User == nil {
		return err
	}
	return narrow(r, &q, r.User.Limit.Policy, ByKeyPolicy, "key")
}

// narrow refuses what the policy of a session or key, which may be nil, does not allow.
func narrow(r *Request, q *policy.Request, limit *policy.Policy, source Source, kind string) error {
	if limit == nil {
		return nil
	}
	decision, statement := limit.Decide(q)
	if decision == policy.Allow {
		return nil
	}
	r.because(Reason{Source: source, Statement: statement})
	if decision == policy.Deny {
		return denied(r, q, kind)
	}
	return ais.Errorf(ais.Denied, "Access Denied")
}

// foreign reports whether r reads an object of which somebody else than the bucket's owner is the owner: what the bucket's
// owner may and allows does not reach it.
func (j *Judge) foreign(r *Request, rules *Rules) bool {
	if !rules.Ownership.ACLs() || onObject[r.Action] == 0 || r.Object == nil || r.New {
		return false
	}
	o, err := r.Object()
	return err == nil && o.Attributes.Owner != "" && o.Attributes.Owner != r.Bucket.Owner
}

// granted reports whether an ACL allows r.
func (j *Judge) granted(r *Request, rules *Rules) bool {
	u := r.grantee()
	if r.New {
		return (onOwn[r.Action] || r.Action == "s3:PutObjectAcl") && rules.ACL.grants(Write, u, rules.Block.IgnorePublicAcls)
	}
	if onOwn[r.Action] {
		if u == nil || r.Object == nil || !rules.ACL.grants(Write, u, rules.Block.IgnorePublicAcls) {
			return false
		}
		o, err := r.Object()
		return ais.IsKind(err, ais.NotFound) || err == nil && o.Attributes.Owner == u.ID
	}
	if p := onBucket[r.Action]; p != 0 {
		return rules.ACL.grants(p, u, rules.Block.IgnorePublicAcls)
	}
	p := onObject[r.Action]
	if p == 0 || r.Object == nil {
		return false
	}
	o, err := r.Object()
	if err != nil {
		// Who may list the bucket may know that there is no such object.
		return ais.IsKind(err, ais.NotFound) && rules.ACL.grants(Read, u, rules.Block.IgnorePublicAcls)
	}
	if u != nil && o.Attributes.Owner == u.ID {
		return true
	}
	acl, err := rules.ObjectACL(o.Attributes.ACL)
	return err == nil && acl.grants(p, u, rules.Block.IgnorePublicAcls)
}

// shared reports whether the ACL of an object allows r under ACLsAuto, where having written the object gives no right.
// A cached bucket keeps no ACLs, and would ask its backend for the object.
func shared(r *Request, rules *Rules) bool {
	p := onObject[r.Action]
	if p == 0 || r.Object == nil || r.New || r.Bucket.Cached() {
		return false
	}
	o, err := r.Object()
	if err != nil {
		return false
	}
	acl, err := rules.ObjectACL(o.Attributes.ACL)
	return err == nil && acl.grants(p, r.grantee(), rules.Block.IgnorePublicAcls)
}

// resource names what r is about.
func resource(r *Request) string {
	switch {
	case r.Bucket == nil:
		return policy.ResourcePrefix + "*"
	case r.Key == "":
		return policy.ResourcePrefix + r.Bucket.Name
	}
	return policy.ResourcePrefix + r.Bucket.Name + "/" + r.Key
}

// denied is the refusal of what a policy denies explicitly, in the words of AWS.
func denied(r *Request, q *policy.Request, kind string) error {
	who := "anonymous"
	if r.User != nil {
		who = r.User.ARN()
	}
	article := "a "
	if kind == "identity" {
		article = "an "
	}
	return ais.NounErrorf(ais.Denied, ais.NounPolicy, "User: %s is not authorized to perform: %s on resource: %q with an explicit deny in %s%s-based policy",
		who, r.Action, q.Resource, article, kind)
}

// Merge gives all policies of several lists, each once.
func Merge(lists ...[]*policy.Policy) []*policy.Policy {
	var all []*policy.Policy
	for _, p := range slices.Concat(lists...) {
		if !slices.Contains(all, p) {
			all = append(all, p)
		}
	}
	return all
}
