package minioadmin

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/policy/miniopolicy"
	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/proxy/accounts"
)

// translated is a policy of MinIO as ais stores it.
type translated struct {
	document string
	source   string // "" until the upgrade is finalized; mc then shows the document
	losses   []string
}

func (r *request) policyOptions() miniopolicy.Options {
	return miniopolicy.Options{KnowsProxies: r.view().Config().Get(control.NetTrustedProxies).Text() != ""}
}

func (r *request) translate(text []byte, o miniopolicy.Options) (translated, error) {
	text = textfile.Decode(text)
	if err := userinput.CheckJSON(text); err != nil {
		return translated{}, malformedPolicy.errorf("policy document: %w", err)
	}
	var source bytes.Buffer
	if err := json.Compact(&source, text); err != nil {
		return translated{}, err
	}
	if source.Len() > policy.DocumentMax {
		return translated{}, malformedPolicy.errorf("policy of %d bytes: at most %d", source.Len(), policy.DocumentMax)
	}
	document, losses, err := miniopolicy.Accept(source.Bytes(), o)
	if err != nil {
		return translated{}, malformedPolicy.errorf("policy document: %w", err)
	}
	t := translated{document: string(document), losses: losses, source: source.String()}
	t.document, err = accounts.AcceptDocument(r.call, t.document, "")
	return t, err
}

// logLosses is the only report of them, because mc displays no warnings.
func (r *request) logLosses(t translated, kind, name string) {
	if len(t.losses) > 0 && r.admin {
		r.service.config.Log.Warn("a policy from mc admin has another effect than in MinIO", kind, name, "differences", strings.Join(t.losses, "; "))
	}
}

// sourceOf returns what mc shows as a policy, or "" if there is none of that name.
func sourceOf(v *control.View, shown string) string {
	name := storedName(v, shown)
	if p, ok := v.PolicyDocument(name); ok {
		return cmp.Or(p.Source, p.Document)
	}
	return cmp.Or(miniopolicy.BuiltIn[shown], v.NamedPolicy(name))
}

func missingPolicy(name string) error {
	return noSuchPolicy.errorf("The canned policy does not exist: %.128q", name)
}

func addPolicy(r *request) error {
	name, err := r.parameter("name")
	if err != nil {
		return err
	}
	r.auditDocument(r.Body)
	if strings.ContainsAny(name, ",:") {
		return ais.Errorf(ais.Invalid, "policy %.128q: the name must have no comma or colon", name)
	}
	t, err := r.translate(r.Body, r.policyOptions())
	if err != nil {
		return err
	}
	err = r.edit(func(v *control.View) error {
		p := control.PolicyDocument{Name: storedName(v, name), Document: t.document, Source: t.source}
		if old, ok := v.PolicyDocument(p.Name); ok {
			p.Revision = old.Revision
		}
		return r.accounts.StorePolicy(r.call, p)
	})
	if err == nil {
		r.logLosses(t, "policy", name)
	}
	return err
}

// storeBuiltIn stores a built-in policy of MinIO before its first use. It ignores any other name.
func (r *request) storeBuiltIn(shown string) error {
	name := storedName(r.view(), shown)
	if _, stored := r.view().PolicyDocument(name); stored || miniopolicy.BuiltIn[shown] == "" {
		return nil
	}
	t, err := r.translate([]byte(miniopolicy.BuiltIn[shown]), r.policyOptions())
	if err != nil {
		return err
	}
	err = r.accounts.StorePolicy(r.call, control.PolicyDocument{Name: name, Document: t.document, Source: t.source})
	if ais.IsKind(err, ais.Exists) {
		return nil
	}
	return err
}

// removePolicy succeeds for a policy that does not exist, as in MinIO.
func removePolicy(r *request) error {
	shown, err := r.parameter("name")
	if err != nil {
		return err
	}
	v := r.view()
	name := storedName(v, shown)
	_, stored := v.PolicyDocument(name)
	switch {
	case miniopolicy.BuiltIn[shown] != "", !stored && v.NamedPolicy(name) != "":
		return ais.Errorf(ais.Invalid, "policy %q is built in and cannot be removed", shown)
	case !stored:
		return nil
	}
	return policyInUse.ifKind(ais.Precondition, r.accounts.DeletePolicy(r.call, name))
}

func describePolicy(r *request) (any, error) {
	name, err := r.parameter("name")
	if err != nil {
		return nil, err
	}
	v := r.view()
	if err := r.accounts.AllowRead(r.call, accounts.Policy, storedName(v, name)); err != nil {
		return nil, err
	}
	document := json.RawMessage(sourceOf(v, name))
	switch {
	case len(document) == 0:
		return nil, missingPolicy(name)
	case r.Form.Get("v") != "2":
		return document, nil
	}
	return map[string]any{"PolicyName": name, "Policy": document}, nil
}

func listPolicies(r *request) (any, error) {
	v := r.view()
	shown := map[string]json.RawMessage{}
	for name, document := range miniopolicy.BuiltIn {
		shown[name] = json.RawMessage(document)
	}
	var stored []string
	for _, p := range v.PolicyDocuments() {
		shown[shownName(v, p.Name)] = json.RawMessage(cmp.Or(p.Source, p.Document))
		stored = append(stored, p.Name)
	}
	return shown, r.accounts.AllowList(r.call, accounts.Policy, stored)
}
