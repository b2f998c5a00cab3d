package apply

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// caller is who runs the command.
type caller api.Caller

func identify(ctx context.Context, c *api.Client) (*caller, error) {
	who, err := c.WhoAmI(ctx)
	return (*caller)(who), err
}

func (c *caller) seesUsers() bool { return slices.Contains(c.Actions, policy.AdminPrefix+"ViewUsers") }

// provider returns where the caller has signed in, or "".
func (c *caller) provider() string {
	if provider, _, external := strings.Cut(c.User, ":"); external {
		return provider
	}
	return ""
}

// callerNeeds reports whether the caller's credentials may end with an access key of the cluster.
func (p *planner) callerNeeds(ctx context.Context, key *resource) bool {
	own := p.held(ctx, sectionKeys, p.caller.AccessKey)
	if own == nil { // temporary credentials do not tell their key
		return key.text(keyUser) == p.caller.User
	}
	return slices.Contains(p.lineage(ctx, own), key)
}

// protectCaller moves a step that may end the caller's right to administer to the end of the plan. It refuses the file if
// other steps must follow that one.
func (p *planner) protectCaller(ctx context.Context) {
	if p.caller.User == rootName || !slices.Contains(p.caller.Actions, policy.AdminPrefix+"Administer") || len(p.plan.steps) < 2 {
		return
	}
	r := newRehearsal(ctx, p)
	var early, late []*step
	needed := map[address]bool{} // cannot be removed before the late steps
	for _, s := range p.plan.steps {
		if s.want == nil && !needed[address{s.kind.section, s.have.name}] || s.want != nil && r.take(ctx, s) {
			early = append(early, s)
			continue
		}
		late = append(late, s)
		for _, section := range []string{sectionGroups, sectionPolicies} {
			for _, f := range s.kind.fields {
				for _, name := range f.refersTo(section, s.have.value(&f)) {
					needed[address{section, name}] = true
				}
			}
		}
	}
	for i, s := range late {
		if s.want != nil && !r.take(ctx, s) && i < len(late)-1 {
			p.fail(s.want.line, "%s: this may end the rights of %s before the last change: run the command as root, or as an administrator whom it does not affect",
				title(s.kind, s.want.name), p.caller.User)
			return
		}
	}
	p.plan.steps = append(early, late...)
}

// rehearsal follows the caller's policies through the steps of a plan.
type rehearsal struct {
	planner *planner
	written map[address]map[string]any
	// The claims of a caller who has signed in are not known, so rights must follow from each of these rules as before.
	empowering []rule
	others     []rule // that the caller seems to match too
}

func newRehearsal(ctx context.Context, p *planner) *rehearsal {
	r := &rehearsal{planner: p, written: map[address]map[string]any{}}
	if p.caller.provider() == "" {
		return r
	}
	u, _ := p.signOnUser(ctx, p.caller.User)
	told := u != nil && len(u.Groups)+len(u.Policies) > 0
	for _, one := range r.rules(ctx) {
		switch {
		case told && (!subset(one.Groups, u.Groups) || !subset(one.Policies, u.Policies)):
		case policy.Unrestricted(r.givenBy(ctx, one)...):
			r.empowering = append(r.empowering, one)
		case told:
			r.others = append(r.others, one)
		}
	}
	return r
}

func subset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(name string) bool { return !slices.Contains(all, name) })
}

// take carries out a write, unless the caller might not administer after it.
func (r *rehearsal) take(ctx context.Context, s *step) bool {
	at := address{s.kind.section, s.want.name}
	if at == (address{sectionIdentity, r.planner.caller.provider()}) && endsLogins(s) {
		return false
	}
	before := r.administers(ctx)
	r.written[at] = s.merged()
	if before && !r.administers(ctx) {
		delete(r.written, at)
		return false
	}
	return true
}

// endsLogins reports whether the change of a provider signs its users out.
func endsLogins(s *step) bool {
	return slices.ContainsFunc([]string{"kind", "url", "client_id", "audiences", "name_claim", "user_base", "user_attribute"}, s.changes)
}

func (r *rehearsal) administers(ctx context.Context) bool {
	who := r.planner.caller
	if who.provider() == "" {
		user := r.values(ctx, sectionUsers, who.User)
		return user["disabled"] != true && policy.Unrestricted(r.policiesOf(ctx, user)...)
	}
	if slices.ContainsFunc(r.empowering, func(one rule) bool { return !policy.Unrestricted(r.givenBy(ctx, one)...) }) {
		return false
	}
	return policy.Unrestricted(r.givenBy(ctx, slices.Concat(r.empowering, r.others)...)...)
}

func (r *rehearsal) values(ctx context.Context, section, name string) map[string]any {
	if values, ok := r.written[address{section, name}]; ok {
		return values
	}
	return cmp.Or(r.planner.held(ctx, section, name), &resource{}).values
}

func (r *rehearsal) rules(ctx context.Context) []rule {
	rules, _ := r.values(ctx, sectionIdentity, r.planner.caller.provider())["rules"].([]rule)
	return rules
}

// givenBy returns what the caller's provider now gives to those who matched some earlier rules.
func (r *rehearsal) givenBy(ctx context.Context, earlier ...rule) (all []*policy.Policy) {
	for _, one := range r.rules(ctx) {
		if slices.ContainsFunc(earlier, func(old rule) bool { return maps.Equal(old.Match, one.Match) }) {
			all = append(all, r.policiesOf(ctx, map[string]any{"groups": one.Groups, "policies": one.Policies})...)
		}
	}
	return all
}

// policiesOf takes the values of a user, a group or a rule.
func (r *rehearsal) policiesOf(ctx context.Context, holder map[string]any) (all []*policy.Policy) {
	add := func(document []byte) {
		if parsed, err := policy.Parse(document); err == nil { // the cluster ignores the others too
			all = append(all, parsed)
		}
	}
	inline, _ := holder["inline"].(map[string]any)
	for _, document := range inline {
		add(toJSON(document))
	}
	for _, name := range nameList(holder["policies"]) {
		if document := r.values(ctx, sectionPolicies, name)["document"]; document != nil {
			add(toJSON(document))
		} else {
			add([]byte(access.Role(name)))
		}
	}
	for _, name := range nameList(holder["groups"]) {
		all = append(all, r.policiesOf(ctx, r.values(ctx, sectionGroups, name))...)
	}
	return all
}
