package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais/internal/access"
)

// uses says, by name, what still refers to the resources of one section.
type uses map[string]string

func (u uses) add(holder, field string, names ...string) {
	for _, name := range names {
		u[name] = cmp.Or(u[name], fmt.Sprintf("%s has it under %s", holder, field))
	}
}

// planRemovals prunes the current kind.
func (p *planner) planRemovals(ctx context.Context) {
	k := p.kind
	unlisted := slices.DeleteFunc(slices.Clone(p.live(ctx, k.section)), func(have *resource) bool {
		return have.fixed || p.listed(k.section, have.name) != nil || k.section == sectionKeys && !p.listsKeysOf(have.text(keyUser))
	})
	if len(unlisted) == 0 {
		return
	}
	used := p.usesOf(ctx, k.section)
	keyless := map[string]bool{} // users who stay so that the file stays valid; they lose their access all the same
	for _, have := range unlisted {
		why := ""
		if k.keep != nil {
			why = k.keep(ctx, p, have)
		}
		if why == "" && k.section == sectionUsers && used[have.name] != "" {
			keyless[have.name] = true
			why = used[have.name] + "; it keeps no access key"
		}
		why = cmp.Or(why, used[have.name])
		if why == "" {
			p.planRemoval(k, have)
		} else {
			p.note("%s is not in the file, but is kept: %s", title(k, have.name), why)
		}
	}
	if len(keyless) == 0 {
		return
	}
	for _, key := range p.live(ctx, sectionKeys) {
		if keyless[key.text(keyUser)] {
			p.planRemoval(keyKind(), key)
		}
	}
}

func (p *planner) planRemoval(k *kind, have *resource) {
	p.pruned[have] = true
	p.plan.steps = append(p.plan.steps, &step{kind: k, have: have})
}

// usesOf finds what will refer to the resources of a section after the plan.
func (p *planner) usesOf(ctx context.Context, section string) uses {
	used := uses{}
	if section == sectionUsers || section == sectionGroups {
		p.addPrincipalUses(ctx, section, used)
	}
	if section == sectionUsers { // root inherits the buckets that the file does not give them
		return used
	}
	for _, k := range p.kinds {
		for _, f := range k.fields {
			if !slices.Contains(f.names, section) {
				continue
			}
			for _, r := range slices.Concat(p.sections[k.section], p.live(ctx, k.section)) {
				if listed := p.listed(k.section, r.name); listed != nil && listed.has(f.name) {
					r = listed
				}
				if !p.pruned[r] {
					used.add(title(k, r.name), f.name, f.refersTo(section, r.values[f.name])...)
				}
			}
		}
	}
	return used
}

// addPrincipalUses adds the users or groups that the buckets of the file name.
func (p *planner) addPrincipalUses(ctx context.Context, section string, used uses) {
	for _, b := range p.sections[sectionBuckets] {
		for _, field := range []string{"owner", "acl", "bucket_policy"} {
			for _, principal := range principalsIn(b, field) {
				name, ok := strings.CutPrefix(principal, access.GroupPrefix)
				if section == sectionUsers {
					name, ok = p.finalRoster(ctx).users[access.NameOf(principal)]
				}
				if ok {
					used.add("bucket "+b.name, field, name)
				}
			}
		}
	}
}
