package access

import "github.com/ais/ais/internal/policy"

// Entity is the user, group or policy that an action of IAM applies to.
type Entity struct {
	Kind string // "user", "group" or "policy"
	Name string // "" for a listing of that kind
	Path string
}

// DeniedOn returns an error if a policy of the user, its session or its key denies r.Action on an entity.
func DeniedOn(r *Request, e Entity) error {
	q := policy.Request{Action: r.Action, Resource: policy.IAMResourcePrefix + e.Kind + "/" + e.Name, Alias: PathARN(e.Kind, e.Path, e.Name), Value: r.Value}
	denies := func(p *policy.Policy, source Source) bool {
		if p == nil {
			return false
		}
		decision, statement := p.Decide(&q)
		if decision == policy.Deny {
			r.because(Reason{Source: source, Policy: p.Name(), Statement: statement})
		}
		return decision == policy.Deny
	}
	if denies(r.Session, BySessionPolicy) {
		return denied(r, &q, "session")
	}
	if r.User == nil {
		return nil
	}
	if denies(r.User.Limit.Policy, ByKeyPolicy) {
		return denied(r, &q, "key")
	}
	for _, p := range r.User.Policies {
		if denies(p, ByUserPolicy) {
			return denied(r, &q, "identity")
		}
	}
	return nil
}
