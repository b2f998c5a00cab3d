package apply

import (
	"context"
	"slices"

	"github.com/ais/ais/internal/access"
)

// yieldRoleNames handles the policies of the file that take the name of a role. It changes the planner's picture of the
// cluster as their creation will change the cluster: the role and its holders get the name with access.RolePrefix.
func (p *planner) yieldRoleNames(ctx context.Context) {
	for _, want := range p.sections[sectionPolicies] {
		role := p.held(ctx, sectionPolicies, want.name)
		if role == nil || !role.fixed || access.Roles[want.name] == "" {
			continue
		}
		delete(p.stored, address{sectionPolicies, role.name})
		role.name = access.RolePrefix + want.name
		p.stored[address{sectionPolicies, role.name}] = role
		for _, holder := range slices.Concat(p.live(ctx, sectionGroups), p.live(ctx, sectionUsers)) {
			holder.values["policies"] = nameSet(access.QualifyRole(nameList(holder.values["policies"]), want.name))
		}
		for _, provider := range p.live(ctx, sectionIdentity) {
			rules, _ := provider.values["rules"].([]rule)
			for i := range rules {
				rules[i].Policies = access.QualifyRole(rules[i].Policies, want.name)
			}
		}
	}
}

// checkRolesKept refuses to replace a role by a stored policy of the same name that the file does not list. The file may
// be older than that policy, and mean the role.
func (p *planner) checkRolesKept(ctx context.Context, want, have *resource) {
	wanted := attachedPolicies(want)
	for _, name := range wanted {
		role := access.RolePrefix + name
		losesRole := slices.Contains(attachedPolicies(have), role) && !slices.Contains(wanted, role)
		gainsName := !slices.Contains(attachedPolicies(have), name)
		if !losesRole || !gainsName || p.listed(sectionPolicies, name) != nil {
			continue
		}
		if stored := p.held(ctx, sectionPolicies, name); stored != nil && !stored.fixed {
			p.refuse("policies", "%q is now a stored policy: write %s to keep the role, or list that policy under %s", name, role, sectionPolicies)
		}
	}
}

// attachedPolicies returns the policies that a user or group has, or that a provider gives.
func attachedPolicies(r *resource) []string {
	if r == nil {
		return nil
	}
	return slices.Concat(nameList(r.values["policies"]), namesInRules(sectionPolicies, r.values["rules"]))
}
