package iam

import (
	"slices"

	"github.com/ais/ais/cmap/control"
)

func allGroups(v *control.View) (all []*record) {
	for _, g := range v.Groups() {
		all = append(all, groupRecord(g))
	}
	return all
}

func createGroup(r *request) ([]element, error) {
	labels, err := r.newLabels()
	if err != nil {
		return nil, err
	}
	g := control.Group{Name: r.Form.Get("GroupName"), Labels: labels}
	if err := r.accounts.StoreGroup(r.call, g); err != nil {
		return nil, err
	}
	return []element{groupRecord(&g).show()}, nil
}

func getGroup(r *request) ([]element, error) {
	g, err := r.named(group)
	if err != nil {
		return nil, err
	}
	users := slices.DeleteFunc(allUsers(r.service.view()), func(u *record) bool { return !slices.Contains(u.groups, g.name) })
	result, err := r.listRecords("Users", users, (*record).show)
	return append(result, g.show()), err
}

func listGroups(r *request) ([]element, error) {
	return r.listRecords("Groups", allGroups(r.service.view()), (*record).show)
}

func deleteGroup(r *request) error {
	g, err := r.named(group)
	if err != nil {
		return err
	}
	if err := checkNoPolicies(g); err != nil {
		return err
	}
	return deleteConflict.ifPrecondition(r.accounts.DeleteGroup(r.call, g.name))
}

func joinGroup(r *request, u *record) error {
	g, err := r.named(group)
	if err != nil {
		return err
	}
	u.groups = with(u.groups, g.name)
	return nil
}

func leaveGroup(r *request, u *record) error {
	g, err := r.named(group)
	if err != nil {
		return err
	}
	u.groups = without(u.groups, g.name)
	return nil
}

func listGroupsOfUser(r *request) ([]element, error) {
	u, err := r.named(user)
	if err != nil {
		return nil, err
	}
	return r.listRecords("Groups", group.findAll(r.service.view(), u.groups), (*record).show)
}
