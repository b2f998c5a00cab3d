package minioadmin

import (
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy/miniopolicy"
	"github.com/ais/ais/proxy/accounts"
)

// findGroup takes the name that mc shows.
func findGroup(v *control.View, name string) (*control.Group, error) {
	if g, ok := v.Group(miniopolicy.EscapeName(name)); ok {
		return g, nil
	}
	return nil, noSuchGroup.errorf("The specified group does not exist: %.128q", name)
}

// updateMembers creates the group with its first members, and removes it when asked to remove no member.
func updateMembers(r *request) error {
	var in struct {
		Group    string
		Members  []string
		IsRemove bool
	}
	if err := r.read(&in); err != nil {
		return err
	}
	r.auditDocument(r.Body)
	for _, name := range in.Members {
		if _, err := findUser(r.view(), name); err != nil {
			return err
		}
	}
	if !in.IsRemove {
		return r.addMembers(miniopolicy.EscapeName(in.Group), in.Members)
	}
	g, err := findGroup(r.view(), in.Group)
	if err != nil {
		return err
	}
	if len(in.Members) == 0 {
		return groupNotEmpty.ifKind(ais.Precondition, r.accounts.DeleteGroup(r.call, g.Name))
	}
	for _, name := range in.Members {
		if err := r.editUser(name, func(u *control.User) { u.Groups = without(u.Groups, g.Name) }); err != nil {
			return err
		}
	}
	return nil
}

func (r *request) addMembers(group string, members []string) error {
	if _, exists := r.view().Group(group); !exists {
		if err := r.accounts.StoreGroup(r.call, control.Group{Name: group}); err != nil && !ais.IsKind(err, ais.Exists) {
			return err
		}
	}
	for _, name := range members {
		if err := r.editUser(name, func(u *control.User) { u.Groups = with(u.Groups, group) }); err != nil {
			return err
		}
	}
	return nil
}

func setGroupStatus(r *request) error {
	name, err := r.parameter("group")
	if err != nil {
		return err
	}
	off, err := isDisabled(r.Form.Get("status"))
	if err != nil {
		return err
	}
	return r.edit(func(v *control.View) error {
		old, err := findGroup(v, name)
		if err != nil {
			return err
		}
		g := *old
		g.Disabled = off
		return r.accounts.StoreGroup(r.call, g)
	})
}

func describeGroup(r *request) (any, error) {
	name, err := r.parameter("group")
	if err != nil {
		return nil, err
	}
	if err := r.accounts.AllowRead(r.call, accounts.Group, miniopolicy.EscapeName(name)); err != nil {
		return nil, err
	}
	v := r.view()
	g, err := findGroup(v, name)
	if err != nil {
		return nil, err
	}
	members := []string{}
	for _, u := range allUsers(v) {
		if slices.Contains(u.Groups, g.Name) {
			members = append(members, u.Name)
		}
	}
	return map[string]any{"name": name, "status": showStatus(g.Disabled), "members": members, "policy": strings.Join(shownNames(v, g.Policies), ",")}, nil
}

func listGroups(r *request) (any, error) {
	names := []string{}
	for _, g := range r.view().Groups() {
		names = append(names, g.Name)
	}
	return shownGroups(names), r.accounts.AllowList(r.call, accounts.Group, names)
}
