package minioadmin

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy/miniopolicy"
)

// holder names a user or a group.
type holder struct{ User, Group string }

// policies returns those of the holder, and a function that replaces them.
func (h holder) policies(v *control.View, r *request) ([]string, func([]string) error, error) {
	switch {
	case (h.User == "") == (h.Group == ""):
		return nil, nil, ais.Errorf(ais.Invalid, "name either a user or a group")
	case h.User != "":
		old, err := findUser(v, h.User)
		if err != nil {
			return nil, nil, err
		}
		return old.Policies, func(policies []string) error {
			u := *old
			u.Policies = policies
			return r.accounts.StoreUser(r.call, u)
		}, nil
	}
	old, err := findGroup(v, h.Group)
	if err != nil {
		return nil, nil, err
	}
	return old.Policies, func(policies []string) error {
		g := *old
		g.Policies = policies
		return r.accounts.StoreGroup(r.call, g)
	}, nil
}

// editPolicies passes the names that mc shows through change. If that refuses, nothing has changed.
func (r *request) editPolicies(h holder, change func(attached []string) ([]string, error)) error {
	return r.edit(func(v *control.View) error {
		attached, save, err := h.policies(v, r)
		if err != nil {
			return err
		}
		wanted, err := change(shownNames(v, attached))
		if err != nil {
			return err
		}
		var stored []string
		for _, name := range wanted {
			if err := r.storeBuiltIn(name); err != nil {
				return err
			}
			stored = with(stored, storedName(v, name))
		}
		return save(stored)
	})
}

// knownPolicies returns the names as mc shows them, if they all exist.
func (r *request) knownPolicies(names []string) (known []string, err error) {
	v := r.view()
	for _, name := range names {
		name = shownName(v, storedName(v, strings.TrimSpace(name)))
		if sourceOf(v, name) == "" {
			return nil, missingPolicy(name)
		}
		known = with(known, name)
	}
	return known, nil
}

// setPolicies replaces all policies of a user or group. Older releases of mc have only this call.
func setPolicies(r *request) error {
	name, err := r.parameter("userOrGroup")
	if err != nil {
		return err
	}
	isGroup, err := strconv.ParseBool(r.Form.Get("isGroup"))
	if err != nil || len(r.Form["policyName"]) != 1 {
		return ais.Errorf(ais.Invalid, "the parameters policyName and isGroup, true or false, are required")
	}
	h := holder{User: name}
	if isGroup {
		h = holder{Group: name}
	}
	wanted, err := r.knownPolicies(strings.FieldsFunc(r.Form.Get("policyName"), func(c rune) bool { return c == ',' }))
	if err != nil {
		return err
	}
	return r.editPolicies(h, func([]string) ([]string, error) { return wanted, nil })
}

func attachPolicies(r *request) (any, error) { return r.changeAttachments("policiesAttached", with) }
func detachPolicies(r *request) (any, error) { return r.changeAttachments("policiesDetached", without) }

// changeAttachments applies a step for each policy of the request, and returns those that made a difference in a field.
func (r *request) changeAttachments(field string, step func([]string, string) []string) (any, error) {
	var in struct {
		holder
		Policies []string
	}
	if err := r.read(&in); err != nil {
		return nil, err
	}
	r.auditParameter("user", in.User)
	r.auditParameter("group", in.Group)
	r.auditParameter("policies", in.Policies...)
	if len(in.Policies) == 0 {
		return nil, ais.Errorf(ais.Invalid, "name at least one policy")
	}
	names, err := r.knownPolicies(strings.Split(strings.Join(in.Policies, ","), ","))
	if err != nil {
		return nil, err
	}
	var changed []string
	err = r.editPolicies(in.holder, func(attached []string) ([]string, error) {
		changed = nil
		for _, name := range names {
			if after := step(attached, name); len(after) != len(attached) {
				attached = after
				changed = append(changed, name)
			}
		}
		if len(changed) == 0 {
			return nil, alreadyApplied.errorf("The specified policy change is already in effect")
		}
		return attached, nil
	})
	return map[string]any{field: changed, "updatedAt": r.now().UTC()}, err
}

type (
	attachments struct {
		Timestamp time.Time       `json:"timestamp"`
		Users     []userMapping   `json:"userMappings,omitempty"`
		Groups    []groupMapping  `json:"groupMappings,omitempty"`
		Policies  []policyMapping `json:"policyMappings,omitempty"`
	}
	userMapping struct {
		User     string         `json:"user"`
		Policies []string       `json:"policies"`
		Groups   []groupMapping `json:"memberOfMappings,omitempty"`
	}
	groupMapping struct {
		Group    string   `json:"group"`
		Policies []string `json:"policies"`
	}
	policyMapping struct {
		Policy string   `json:"policy"`
		Users  []string `json:"users"`
		Groups []string `json:"groups"`
	}
)

// listAttachments answers for the users, groups and policies in the query, or else for all policies.
func listAttachments(r *request) (any, error) {
	v := r.view()
	if _, err := listUsers(r); err != nil {
		return nil, err
	}
	if _, err := listGroups(r); err != nil {
		return nil, err
	}
	out := attachments{Timestamp: r.now().UTC(), Groups: groupMappings(v, r.Form["group"])}
	for _, u := range allUsers(v) {
		if !slices.Contains(r.Form["user"], u.Name) {
			continue
		}
		m := userMapping{User: u.Name, Policies: shownNames(v, u.Policies), Groups: groupMappings(v, shownGroups(u.Groups))}
		if len(m.Policies)+len(m.Groups) > 0 {
			out.Users = append(out.Users, m)
		}
	}
	all := !r.Form.Has("user") && !r.Form.Has("group") && !r.Form.Has("policy")
	mappings := policyMappings(v)
	for _, name := range sortedKeys(mappings) {
		if all || slices.Contains(r.Form["policy"], name) {
			out.Policies = append(out.Policies, *mappings[name])
		}
	}
	return out, nil
}

func groupMappings(v *control.View, names []string) (mappings []groupMapping) {
	for _, g := range v.Groups() {
		if name := miniopolicy.UnescapeName(g.Name); len(g.Policies) > 0 && slices.Contains(names, name) {
			mappings = append(mappings, groupMapping{Group: name, Policies: shownNames(v, g.Policies)})
		}
	}
	return mappings
}

func policyMappings(v *control.View) map[string]*policyMapping {
	mappings := map[string]*policyMapping{}
	of := func(name string) *policyMapping {
		if mappings[name] == nil {
			mappings[name] = &policyMapping{Policy: name}
		}
		return mappings[name]
	}
	for _, u := range allUsers(v) {
		for _, name := range shownNames(v, u.Policies) {
			m := of(name)
			m.Users = append(m.Users, u.Name)
		}
	}
	for _, g := range v.Groups() {
		for _, name := range shownNames(v, g.Policies) {
			m := of(name)
			m.Groups = append(m.Groups, miniopolicy.UnescapeName(g.Name))
		}
	}
	return mappings
}
