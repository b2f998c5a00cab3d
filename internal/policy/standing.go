package policy

import (
	"slices"
	"strings"
)

// Standing is Evaluate for a permission that the caller holds, but does not use in this request. The condition keys that
// begin with "s3:" describe a request for that action, and there is none. The caller could choose their values, so an
// Allow counts as if it met them, and a Deny as if it did not.
//
// For example, an Allow of s3:CreateBucket in one s3:LocationConstraint stands. One that has ended by aws:CurrentTime does not.
func (p *Policy) Standing(r *Request) Decision {
	chosen := func(c condition) bool { return strings.HasPrefix(c.key, "s3:") }
	decision := None
	for _, s := range p.statements {
		if slices.ContainsFunc(s.conditions, chosen) {
			if s.deny {
				continue
			}
			s.conditions = slices.DeleteFunc(slices.Clone(s.conditions), chosen)
		}
		if !s.match(r) {
			continue
		}
		if s.deny {
			return Deny
		}
		decision = Allow
	}
	return decision
}
