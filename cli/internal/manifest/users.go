package manifest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/ais/ais/access"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/control"
	"github.com/ais/ais/policy"
)

const rootName = access.RootName

func checkPolicyName(name string) error {
	const valid = `{"Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}]}`
	return control.Check(control.PolicyPut{Policy: control.PolicyDocument{Name: name, Document: valid}})
}

func policyKind() *kind {
	return &kind{section: sectionPolicies, noun: "policy", checkName: checkPolicyName,
		fields: []field{{name: "document", parse: parsePolicy(policy.Parse)}},
		read: func(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
			policies, err := c.Policies(ctx)
			for _, p := range policies {
				document, parseErr := fromJSON(p.Document)
				err = errors.Join(err, parseErr)
				all = append(all, &resource{name: p.Name, fixed: p.Canned, values: map[string]any{"document": document}})
			}
			return all, err
		},
		check: func(_ context.Context, p *planner, want, have *resource) bool {
			if have != nil && have.fixed {
				p.refuse("", "it is built in: choose another name")
			} else if have == nil && !want.has("document") {
				p.refuse("", "a new policy needs the key document")
			}
			return true
		},
		write: func(ctx context.Context, c *api.Client, s *step) error {
			_, err := c.PutPolicy(ctx, s.want.name, toJSON(s.want.values["document"]))
			return err
		},
		remove: func(ctx context.Context, c *api.Client, name string) error { return c.DeletePolicy(ctx, name) },
	}
}

func groupKind() *kind {
	return &kind{section: sectionGroups, noun: "group",
		checkName: func(name string) error { return control.Check(control.GroupPut{Group: control.Group{Name: name}}) },
		fields:    []field{{name: "policies", parse: parseNames, zero: []string{}, prune: true, names: sectionPolicies}},
		read: func(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
			groups, err := c.Groups(ctx)
			for _, g := range groups {
				all = append(all, &resource{name: g.Name, values: map[string]any{"policies": nameSet(g.Policies)}})
			}
			return all, err
		},
		write: func(ctx context.Context, c *api.Client, s *step) error {
			_, err := c.PutGroup(ctx, s.want.name, nameSet(nameList(s.want.values["policies"])))
			return err
		},
		remove: func(ctx context.Context, c *api.Client, name string) error { return c.DeleteGroup(ctx, name) },
	}
}

func userKind() *kind {
	return &kind{section: sectionUsers, noun: "user", read: readUsers, check: checkUser, write: writeUser,
		checkName: func(name string) error {
			return control.Check(control.UserPut{User: control.User{Name: name, ID: "id"}})
		},
		fields: append([]field{
			{name: "id", parse: scalar(verbatim), zero: ""},
			{name: "display_name", parse: scalar(verbatim), zero: ""},
			{name: "email", parse: scalar(verbatim), zero: "", prune: true},
			{name: "groups", parse: parseNames, zero: []string{}, prune: true, names: sectionGroups},
			{name: "policies", parse: parseNames, zero: []string{}, prune: true, names: sectionPolicies},
			{name: "inline", parse: parseInline, zero: map[string]any{}, prune: true},
		}, quotaFields()...),
		keep:   keepUser,
		remove: func(ctx context.Context, c *api.Client, name string) error { return c.DeleteUser(ctx, name) },
	}
}

// keepUser spares a user whom the file still names, so that the file stays valid. That user loses its access all the same.
func keepUser(ctx context.Context, p *planner, have *resource) string {
	if have.name == rootName {
		return "it is built in"
	}
	if p.isCaller(ctx, have.name) {
		return "this command uses its key"
	}
	why := p.bucketNaming(have)
	if why == "" {
		return ""
	}
	for _, key := range p.live(ctx, sectionKeys) {
		if key.text(keyUser) == have.name {
			p.planRemoval(keyKind(), key)
		}
	}
	return why + "; it keeps no access key"
}

func (p *planner) isCaller(ctx context.Context, user string) bool {
	key := find(p.live(ctx, sectionKeys), p.AccessKey)
	return key != nil && key.text(keyUser) == user
}

// keepRights stops pruning from taking the caller's permissions away before the plan has ended.
func keepRights(p *planner, want, have *resource) {
	for _, name := range []string{"groups", "policies", "inline"} {
		if want.has(name) {
			continue
		}
		want.values[name] = have.values[name]
		if held := show(have.values[name]); held != show(p.kind.field(name).zero) && held != show([]string{access.OwnBuckets}) {
			p.note("user %s: %s is not in the file, but is kept: this command uses its key", want.name, name)
		}
	}
}

func parseInline(f *File, n *yaml.Node) (any, error) {
	if n.Kind != yaml.MappingNode {
		return nil, errors.New("want policy documents by name")
	}
	documents := map[string]any{}
	for _, e := range entries(n) {
		document, err := parsePolicy(policy.Parse)(f, e.value)
		if err = cmp.Or(checkPolicyName(e.key), err); err != nil {
			return nil, &lineError{e.line, fmt.Errorf("%s: %w", e.key, err)}
		}
		documents[e.key] = document
	}
	return documents, nil
}

func readUsers(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
	users, err := c.Users(ctx)
	for _, u := range users {
		inline := map[string]any{}
		for name, text := range u.Inline {
			document, parseErr := fromJSON(text)
			inline[name], err = document, errors.Join(err, parseErr)
		}
		all = append(all, &resource{name: u.Name, fixed: u.Name == rootName && u.ID == access.RootID && u.DisplayName == rootName && u.Email == "",
			values: map[string]any{"id": u.ID, "display_name": u.DisplayName, "email": u.Email,
				"groups": nameSet(u.Groups), "policies": nameSet(u.Policies), "inline": inline,
				"quota_bytes": size(u.QuotaBytes), "quota_objects": u.QuotaObjects}})
	}
	return all, err
}

func checkUser(ctx context.Context, p *planner, want, have *resource) bool {
	id, email := want.text("id"), want.text("email")
	if err := control.Check(control.UserPut{User: control.User{Name: want.name, ID: cmp.Or(id, "id"), DisplayName: want.text("display_name"), Email: email,
		Groups: nameList(want.values["groups"]), Policies: nameList(want.values["policies"])}}); err != nil {
		p.refuse("", "%v", err)
	}
	for _, other := range slices.Concat(p.sections[sectionUsers], p.live(ctx, sectionUsers)) {
		if other.name == want.name || other.line > want.line {
			continue
		}
		listed := find(p.sections[sectionUsers], other.name)
		for field, value := range map[string]string{"id": id, "email": email} {
			changedEarlier := listed != nil && listed != other && listed.line < want.line && listed.has(field)
			if value != "" && other.text(field) == value && !changedEarlier {
				p.refuse(field, "user %s has this %s", other.name, field)
			}
		}
	}
	if want.name == rootName {
		for field, line := range want.lines {
			if !slices.Contains([]string{"id", "display_name", "email"}, field) {
				p.fail(line, "user root: only id, display_name and email can be set")
			}
		}
		return true
	}
	if have != nil && want.has("id") && id != have.text("id") {
		p.refuse("id", "its id is %s, and cannot be changed", have.text("id"))
	}
	if p.Prune && have != nil && p.isCaller(ctx, want.name) {
		keepRights(p, want, have)
	}
	if !want.has("policies") && (have == nil || p.Prune) {
		want.values["policies"] = []string{access.OwnBuckets} // as 'ais user create' does
	}
	return true
}

func writeUser(ctx context.Context, c *api.Client, s *step) error {
	if s.have == nil {
		// The API creates a key with each user. It has no permissions until that key is gone.
		created, err := c.CreateUser(ctx, api.UserCreate{Name: s.want.name, ID: s.want.text("id"), Policies: &[]string{}})
		if err != nil {
			return err
		}
		if err := c.DeleteAccessKey(ctx, created.AccessKey); err != nil {
			return err
		}
	}
	var change api.UserChange
	if err := toWire(s.changed, &change); err != nil {
		return err
	}
	if s.have != nil && s.changes("inline") {
		old, _ := s.have.values["inline"].(map[string]any)
		for name := range old {
			if change.Inline[name] == nil {
				change.Inline[name] = json.RawMessage("null")
			}
		}
	}
	_, err := c.ChangeUser(ctx, s.want.name, change)
	return err
}
