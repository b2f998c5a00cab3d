package iam

import (
	"maps"
	"slices"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/accounts"
)

// A holder is a user or a group. Both have attached and inline policies.

func allHolders(v *control.View) []*record { return append(allUsers(v), allGroups(v)...) }

func checkNoPolicies(holder *record) error {
	switch {
	case len(holder.policies) > 0:
		return deleteConflict.errorf("%s has the policy %q: detach it first", holder, holder.policies[0])
	case len(holder.inline) > 0:
		return deleteConflict.errorf("%s has inline policies: delete them first", holder)
	}
	return nil
}

func attach(r *request, holder *record) error {
	p, err := r.named(policy)
	if err != nil {
		return err
	}
	holder.policies = with(holder.policies, p.name)
	return nil
}

func detach(r *request, holder *record) error {
	p, err := r.named(policy)
	if err != nil {
		return err
	}
	if !slices.Contains(holder.policies, p.name) {
		return noSuchEntity.errorf("%s is not attached to %s", p, holder)
	}
	holder.policies = without(holder.policies, p.name)
	return nil
}

func with(names []string, name string) []string {
	if slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

func without(names []string, name string) []string {
	return slices.DeleteFunc(names, func(other string) bool { return other == name })
}

func listAttached(r *request) ([]element, error) {
	holder, err := r.named(r.kind)
	if err != nil {
		return nil, err
	}
	return r.listRecords("AttachedPolicies", policy.findAll(r.service.view(), holder.policies), func(p *record) element {
		return parent("AttachedPolicy", text("PolicyName", p.shownName()), text("PolicyArn", policy.arn(p.name)))
	})
}

func listHolders(r *request) ([]element, error) {
	p, err := r.named(policy)
	if err != nil {
		return nil, err
	}
	only := kind(r.Form.Get("EntityFilter"))
	holders := slices.DeleteFunc(allHolders(r.service.view()), func(holder *record) bool {
		return !slices.Contains(holder.policies, p.name) || r.outsidePath(holder) || only != "" && holder.kind != only
	})
	holders, result, err := page(r, holders, (*record).key)
	if err != nil {
		return nil, err
	}
	byKind := map[kind][]*record{}
	for _, holder := range holders {
		byKind[holder.kind] = append(byKind[holder.kind], holder)
	}
	users := members("PolicyUsers", byKind[user], (*record).showName)
	groups := members("PolicyGroups", byKind[group], (*record).showName)
	return append(result, users, groups, parent("PolicyRoles")), nil
}

func putInline(r *request, holder *record) (err error) {
	name := r.Form.Get("PolicyName")
	holder.inline[name], err = accounts.AcceptDocument(r.call, r.Form.Get("PolicyDocument"), holder.inline[name])
	return err
}

// inlineName returns the parameter PolicyName if the holder has that inline policy.
func (r *request) inlineName(holder *record) (string, error) {
	name := r.Form.Get("PolicyName")
	if _, ok := holder.inline[name]; !ok {
		return "", noSuchEntity.errorf("%s has no inline policy %.128q", holder, name)
	}
	return name, nil
}

func getInline(r *request) ([]element, error) {
	holder, err := r.named(r.kind)
	if err != nil {
		return nil, err
	}
	name, err := r.inlineName(holder)
	if err != nil {
		return nil, err
	}
	return []element{text(string(holder.kind)+"Name", holder.name), text("PolicyName", name), encoded("PolicyDocument", holder.inline[name])}, nil
}

func listInline(r *request) ([]element, error) {
	holder, err := r.named(r.kind)
	if err != nil {
		return nil, err
	}
	return list(r, "PolicyNames", slices.Collect(maps.Keys(holder.inline)), itself, func(name string) element { return text("PolicyName", name) })
}

func deleteInline(r *request, holder *record) error {
	name, err := r.inlineName(holder)
	if err != nil {
		return err
	}
	delete(holder.inline, name)
	return nil
}
