package apply

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/userinput"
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
				all = append(all, &resource{name: p.Name, fixed: p.Canned, etag: p.ETag, values: map[string]any{"document": document}})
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
			_, err := s.ifUnchanged(c).PutPolicy(ctx, s.want.name, toJSON(s.want.values["document"]))
			return err
		},
		remove: func(ctx context.Context, c *api.Client, name string) error { return c.DeletePolicy(ctx, name) },
	}
}

func groupKind() *kind {
	return &kind{section: sectionGroups, noun: "group",
		checkName: func(name string) error { return control.Check(control.GroupPut{Group: control.Group{Name: name}}) },
		fields: []field{
			{name: "policies", parse: parseNames, zero: []string{}, prune: true, names: []string{sectionPolicies}},
			{name: "inline", parse: parseInline, zero: map[string]any{}, prune: true},
		},
		read: func(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
			groups, err := c.Groups(ctx)
			for _, g := range groups {
				inline, parseErr := readInline(g.Inline)
				err = errors.Join(err, parseErr)
				all = append(all, &resource{name: g.Name, etag: g.ETag, values: map[string]any{"policies": nameSet(g.Policies), "inline": inline}})
			}
			return all, err
		},
		write: func(ctx context.Context, c *api.Client, s *step) error {
			_, err := s.ifUnchanged(c).ChangeGroup(ctx, s.want.name, api.GroupChange{Policies: nameSet(nameList(s.merged()["policies"])), Inline: inlineChange(s)})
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
			{name: "disabled", parse: scalar(userinput.Bool), zero: false}, // pruning gives nobody access back
			{name: "groups", parse: parseNames, zero: []string{}, prune: true, names: []string{sectionGroups}},
			{name: "policies", parse: parseNames, zero: []string{}, prune: true, names: []string{sectionPolicies}},
			{name: "inline", parse: parseInline, zero: map[string]any{}, prune: true},
		}, quotaFields()...),
		keep:   keepUser,
		remove: func(ctx context.Context, c *api.Client, name string) error { return c.DeleteUser(ctx, name) },
	}
}

func keepUser(_ context.Context, p *planner, have *resource) string {
	switch have.name {
	case rootName:
		return "it is built in"
	case p.caller.User:
		return "this command uses its key"
	}
	return ""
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
	var doubt error
	for _, e := range entries(n) {
		document, err := parsePolicy(policy.Parse)(f, e.value)
		documents[e.key] = document
		err = cmp.Or(checkPolicyName(e.key), err)
		if err == nil {
			continue
		}
		err = &lineError{e.line, fmt.Errorf("%s: %w", e.key, err)}
		if _, ok := errors.AsType[doubtError](err); !ok {
			return nil, err
		}
		doubt = err
	}
	return documents, doubt
}

func readInline(texts map[string]json.RawMessage) (documents map[string]any, err error) {
	documents = map[string]any{}
	for name, text := range texts {
		documents[name], err = fromJSON(text)
		if err != nil {
			return nil, err
		}
	}
	return documents, nil
}

// inlineChange returns the inline policies that a step sets, and null for those that it removes.
func inlineChange(s *step) map[string]json.RawMessage {
	wanted, changed := s.changed["inline"].(map[string]any)
	if !changed {
		return nil
	}
	change := map[string]json.RawMessage{}
	old, _ := s.have.value(s.kind.field("inline")).(map[string]any)
	for name := range old {
		change[name] = json.RawMessage("null")
	}
	for name, document := range wanted {
		change[name] = toJSON(document)
	}
	return change
}

func readUsers(ctx context.Context, c *api.Client, _ func(string) bool) (all []*resource, _ error) {
	users, err := c.Users(ctx)
	for _, u := range users {
		inline, parseErr := readInline(u.Inline)
		err = errors.Join(err, parseErr)
		all = append(all, &resource{name: u.Name, etag: u.ETag, fixed: u.Name == rootName && u.ID == access.RootID && u.DisplayName == rootName && u.Email == "",
			values: map[string]any{"id": u.ID, "display_name": u.DisplayName, "email": u.Email, "disabled": u.Disabled,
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
	checkUnique(ctx, p, want, have)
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
	if p.Prune && have != nil && want.name == p.caller.User {
		keepRights(p, want, have)
	}
	if !want.has("policies") && (have == nil || p.Prune) {
		want.values["policies"] = []string{access.OwnBuckets} // as 'ais user create' does
	}
	return true
}

// checkUnique refuses an id or an email that another user has when this one is written.
func checkUnique(ctx context.Context, p *planner, want, have *resource) {
	fields := []string{"id", "email"}
	if p.holders == nil {
		p.holders = map[fieldValue]string{}
		for _, u := range p.live(ctx, sectionUsers) {
			for _, field := range fields {
				p.holders[fieldValue{field, u.text(field)}] = u.name
			}
		}
	}
	for _, field := range fields {
		if have != nil && want.has(field) {
			delete(p.holders, fieldValue{field, have.text(field)})
		}
		wanted := fieldValue{field, want.text(field)}
		if holder, taken := p.holders[wanted]; taken && wanted.value != "" {
			p.refuse(field, "user %s has this %s", holder, field)
		} else {
			p.holders[wanted] = want.name
		}
	}
}

type fieldValue struct{ field, value string }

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
		c = api.IfMatch(c, created.ETag)
	} else {
		c = s.ifUnchanged(c)
	}
	var change api.UserChange
	if err := toWire(s.changed, &change); err != nil {
		return err
	}
	change.Inline = inlineChange(s)
	_, err := c.ChangeUser(ctx, s.want.name, change)
	return err
}
