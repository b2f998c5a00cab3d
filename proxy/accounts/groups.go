package accounts

import (
	"slices"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

// ListGroups returns all groups with their members.
func (s *Service) ListGroups(call *Call) (none api.GroupList, _ error) {
	v := s.config.State.View()
	if err := s.AllowList(call, Group, namesOf(v.Groups(), func(g *control.Group) string { return g.Name })); err != nil {
		return none, err
	}
	out := api.GroupList{Groups: []api.Group{}}
	for _, g := range v.Groups() {
		out.Groups = append(out.Groups, showGroup(v, g))
	}
	return out, nil
}

func showGroup(v *control.View, g *control.Group) api.Group {
	out := api.Group{Name: g.Name, Policies: append([]string{}, g.Policies...), Members: []string{}, Inline: showInline(g.Inline), Disabled: g.Disabled,
		ETag: groupValidator(g)}
	for _, u := range v.Users() {
		if slices.Contains(u.Groups, g.Name) {
			out.Members = append(out.Members, u.Name)
		}
	}
	return out
}

// PutGroup creates or changes a group. It evaluates IfMatch.
func (s *Service) PutGroup(call *Call, name string, in api.GroupChange) (none api.Group, _ error) {
	if err := call.Caller.Admin(); err != nil {
		return none, err
	}
	if err := CheckNames(s.config.State.View(), nil, in.Policies); err != nil {
		return none, err
	}
	var stored map[string]string
	if old, ok := s.config.State.View().Group(name); ok {
		stored = old.Inline
	}
	if err := acceptInlineChange(call, in.Inline, stored); err != nil {
		return none, err
	}
	var g control.Group
	err := s.edit(call, func(v *control.View) (control.Command, error) {
		g = control.Group{Name: name, Policies: in.Policies}
		old, ok := v.Group(name)
		if ok {
			g.Revision = old.Revision
			g.Inline = old.Inline
			g.Disabled = old.Disabled
		}
		if in.Disabled != nil {
			g.Disabled = *in.Disabled
		}
		g.Inline = changedInline(g.Inline, in.Inline)
		return control.GroupPut{Group: g}, checkUnchanged(call, groupValidator(old), Group, name)
	})
	if err != nil {
		return none, err
	}
	return showGroup(s.config.State.View(), &g), nil
}

// DeleteGroup removes a group. It evaluates IfMatch.
func (s *Service) DeleteGroup(call *Call, name string) error {
	if err := call.Caller.Admin(); err != nil {
		return err
	}
	return s.edit(call, func(v *control.View) (control.Command, error) {
		c := control.GroupDelete{Name: name}
		old, ok := v.Group(c.Name)
		if ok {
			c.Removal = removalOf(call, old.Revision)
		}
		return c, checkUnchanged(call, groupValidator(old), Group, c.Name)
	})
}
