package iam

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// kind is a kind of thing, spelled as in the names of IAM's parameters and elements.
type kind string

const (
	user      kind = "User"
	group     kind = "Group"
	policy    kind = "Policy"
	accessKey kind = "AccessKey"
)

func (k kind) String() string { return strings.ToLower(string(k)) }

// arn never includes a path, so it is the ARN that bucket policies and STS know.
func (k kind) arn(name string) string {
	if rest, ofAWS := strings.CutPrefix(name, access.AWSPrefix); ofAWS && k == policy {
		return access.AWSPolicyARN + rest
	}
	return "arn:aws:iam::" + access.Account + ":" + k.String() + "/" + name
}

// record is a user, group or policy. It shares its slices and maps with the control state until it is cloned.
type record struct {
	kind        kind
	name, id    string
	createdUnix int64
	revision    ais.ControlIndex
	labels      control.Labels

	groups   []string          // of a user
	policies []string          // of a user or group
	inline   map[string]string // of a user or group
	document string            // of a policy

	// save stores an edited clone. It is nil for what is built in.
	save func(*request, *record) error
}

func newRecord(k kind, name string, revision ais.ControlIndex, labels *control.Labels) *record {
	e := &record{kind: k, name: name, revision: revision}
	if labels != nil {
		e.labels = *labels
		e.createdUnix = labels.CreatedUnix
	}
	return e
}

func userRecord(stored *control.User) *record {
	e := newRecord(user, stored.Name, stored.Revision, stored.Labels)
	e.id = stored.ID
	e.createdUnix = stored.CreatedUnix
	e.groups = stored.Groups
	e.policies = stored.Policies
	e.inline = stored.Inline
	e.save = func(r *request, edited *record) error {
		u := *stored
		u.Labels = &edited.labels
		u.Groups = edited.groups
		u.Policies = edited.policies
		u.Inline = edited.inline
		return r.accounts.StoreUser(r.call, u)
	}
	return e
}

func groupRecord(stored *control.Group) *record {
	e := newRecord(group, stored.Name, stored.Revision, stored.Labels)
	e.policies = stored.Policies
	e.inline = stored.Inline
	e.save = func(r *request, edited *record) error {
		g := *stored
		g.Labels = &edited.labels
		g.Policies = edited.policies
		g.Inline = edited.inline
		return r.accounts.StoreGroup(r.call, g)
	}
	return e
}

func policyRecord(stored *control.PolicyDocument) *record {
	e := newRecord(policy, stored.Name, stored.Revision, stored.Labels)
	e.document = stored.Document
	e.save = func(r *request, edited *record) error {
		p := *stored
		p.Labels = &edited.labels
		if edited.document != stored.Document {
			p.Document = edited.document
			p.Source = ""
		}
		return r.accounts.StorePolicy(r.call, p)
	}
	return e
}

func (k kind) find(v *control.View, name string) (*record, error) {
	switch k {
	case user:
		if u, ok := v.User(name); ok && isIAMUser(u) {
			return userRecord(u), nil
		}
	case group:
		if g, ok := v.Group(name); ok {
			return groupRecord(g), nil
		}
	case policy:
		if p, ok := v.PolicyDocument(name); ok {
			return policyRecord(p), nil
		}
		if document := v.NamedPolicy(name); document != "" {
			return &record{kind: policy, name: name, document: document}, nil
		}
	}
	return nil, noSuchEntity.errorf("IAM %s %.128q does not exist", k, name)
}

// findAll returns the records that exist of some names, each once.
func (k kind) findAll(v *control.View, names []string) (found []*record) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if e, err := k.find(v, name); err == nil {
			found = append(found, e)
		}
	}
	return found
}

// named returns the record of a kind that the request names.
func (r *request) named(k kind) (*record, error) {
	if k == policy {
		return findPolicy(r.service.view(), r.Form.Get("PolicyArn"))
	}
	return k.find(r.service.view(), r.Form.Get(string(k)+"Name"))
}

// entity returns the resource on which a policy can deny the request.
func (r *request) entity(a action) access.Entity {
	v := r.service.view()
	switch {
	case a.on == policy:
		return control.EntityOf(v, policy.String(), storedPolicyName(r.Form.Get("PolicyArn")))
	case a.on == group:
		return control.EntityOf(v, group.String(), r.Form.Get("GroupName"))
	case a.has("UserName"):
		return control.EntityOf(v, user.String(), r.userName())
	}
	return access.Entity{Kind: user.String()}
}

// editTries bounds how often an edit is overtaken. Each time, another one has succeeded.
const editTries = 100

// edit changes the record that the request names, without undoing any concurrent change.
func (r *request) edit(change func(*request, *record) error) error {
	select {
	case r.service.editing <- struct{}{}:
		defer func() { <-r.service.editing }()
	case <-r.ctx.Done():
		return r.ctx.Err()
	}
	var refusal error
	var refused ais.ControlIndex
	for range editTries {
		e, err := r.named(r.kind)
		switch {
		case err != nil:
			return err
		case e.builtIn():
			return unmodifiable.errorf("%s is built in and cannot be changed", e)
		case e.revision == refused: // nothing has overtaken the edit
			return refusal
		}
		edited := e.clone()
		if err := change(r, edited); err != nil {
			return err
		}
		refusal = e.save(r, edited)
		if !ais.IsKind(refusal, ais.Precondition) {
			return refusal
		}
		refused = e.revision
	}
	return concurrentChange.ifPrecondition(refusal)
}

func (e *record) clone() *record {
	c := *e
	c.groups = slices.Clone(e.groups)
	c.policies = slices.Clone(e.policies)
	c.inline = maps.Collect(maps.All(e.inline))
	c.labels.Tags = maps.Collect(maps.All(e.labels.Tags))
	return &c
}

func (e *record) String() string { return fmt.Sprintf("%s %q", e.kind, e.name) }
func (e *record) builtIn() bool  { return e.save == nil }
func (e *record) path() string   { return cmp.Or(e.labels.Path, "/") }

// shownName is the name that AWS has for its own policies.
func (e *record) shownName() string { return strings.TrimPrefix(e.name, access.AWSPrefix) }

// key is unique among the records of all kinds.
func (e *record) key() string { return string(e.kind) + "/" + e.name }

// showName returns the name and id. Groups and policies have no stored id, so theirs is derived.
func (e *record) showName() element {
	derived := sha256.Sum256(fmt.Append(nil, e, e.createdUnix))
	id := cmp.Or(e.id, fmt.Sprintf("%X", derived[:10]))
	return parent(string(e.kind), text(string(e.kind)+"Name", e.shownName()), text(string(e.kind)+"Id", id))
}

func (e *record) show() element {
	shown := e.showName()
	shown.children = append(shown.children, text("Arn", e.kind.arn(e.name)), text("Path", e.path()), date("CreateDate", e.createdUnix))
	if e.labels.Description != "" {
		shown.children = append(shown.children, text("Description", e.labels.Description))
	}
	if len(e.labels.Tags) > 0 {
		shown.children = append(shown.children, members("Tags", slices.Sorted(maps.Keys(e.labels.Tags)), e.showTag))
	}
	return shown
}

// listRecords returns a page of the records below PathPrefix.
func (r *request) listRecords(name string, all []*record, show func(*record) element) ([]element, error) {
	return list(r, name, slices.DeleteFunc(all, r.outsidePath), (*record).key, show)
}

func (r *request) outsidePath(e *record) bool {
	return !strings.HasPrefix(e.path(), r.Form.Get("PathPrefix"))
}
