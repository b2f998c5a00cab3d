package restapi

import (
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/textfile"
)

func (h *Handler) listPolicies(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	out := api.PolicyList{Policies: []api.PolicyDocument{}}
	for _, name := range slices.Sorted(maps.Keys(access.Canned)) {
		out.Policies = append(out.Policies, api.PolicyDocument{Name: name, Document: json.RawMessage(access.Canned[name]), Canned: true})
	}
	view := h.config.State.View()
	for _, name := range slices.Sorted(maps.Keys(access.Roles)) {
		if !view.IsRole(name) {
			name = access.RolePrefix + name
		}
		out.Policies = append(out.Policies, api.PolicyDocument{Name: name, Document: json.RawMessage(access.Role(name)), Canned: true})
	}
	for _, name := range slices.Sorted(maps.Keys(access.AWSPolicies)) {
		if document := view.NamedPolicy(name); document != "" {
			out.Policies = append(out.Policies, api.PolicyDocument{Name: name, Document: json.RawMessage(document), Canned: true})
		}
	}
	for _, p := range view.PolicyDocuments() {
		out.Policies = append(out.Policies, api.PolicyDocument{Name: p.Name, Document: json.RawMessage(p.Document)})
	}
	if err := allowListing(h, r, "iam:ListPolicies", "policy", out.Policies, func(p api.PolicyDocument) string { return p.Name }); err != nil {
		return err
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) getPolicy(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	name, err := url.PathUnescape(chi.URLParam(r, "policy"))
	if err != nil {
		return ais.Errorf(ais.Invalid, "policy name: %w", err)
	}
	if err := h.notDenied(r, "policy", name, iamReads["policy"]...); err != nil {
		return err
	}
	if document := builtInPolicy(h.config.State.View(), name); document != "" {
		return answer(w, http.StatusOK, api.PolicyDocument{Name: name, Document: json.RawMessage(document), Canned: true})
	}
	p, ok := h.config.State.View().PolicyDocument(name)
	if !ok {
		return ais.NounErrorf(ais.NotFound, ais.NounUser, "policy %q does not exist", name)
	}
	return answer(w, http.StatusOK, api.PolicyDocument{Name: name, Document: json.RawMessage(p.Document)})
}

func builtInPolicy(v *control.View, name string) string {
	if v.IsRole(name) {
		return access.Role(name)
	}
	return cmp.Or(access.Canned[name], access.AWSPolicies[name])
}

// putPolicy makes or replaces a policy: the body is the document.
func (h *Handler) putPolicy(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	name := chi.URLParam(r, "policy")
	if access.Roles[name] == "" && builtInPolicy(h.config.State.View(), name) != "" {
		return ais.NounErrorf(ais.Exists, ais.NounUser, "policy %q is built in and cannot be changed: choose another name", name)
	}
	document, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	document = textfile.Decode(document)
	if err := h.checkDocument(w, document); err != nil {
		return err
	}
	view := h.config.State.View()
	p := control.PolicyDocument{Name: name, Document: string(document)}
	if old, ok := view.PolicyDocument(name); ok {
		p.Revision = old.Revision
	}
	for _, c := range append(view.QualifyRole(name), control.PolicyPut{Policy: p}) {
		if _, _, err := h.config.State.Propose(r.Context(), c); err != nil {
			return err
		}
	}
	if view.IsRole(name) {
		warn(w, "until this policy is removed, the built-in role "+name+" is called "+access.RolePrefix+name+"; whoever has the role keeps it")
	}
	return h.getPolicy(w, r)
}

func (h *Handler) deletePolicy(w http.ResponseWriter, r *http.Request) error {
	name := chi.URLParam(r, "policy")
	if builtInPolicy(h.config.State.View(), name) != "" {
		return ais.NounErrorf(ais.NotFound, ais.NounUser, "policy %q is built in and cannot be removed", name)
	}
	return h.drop(w, r, control.PolicyDelete{Name: name})
}
