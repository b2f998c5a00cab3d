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
		out.Policies = append(out.Policies, showPolicy(p))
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
	w.Header().Set("ETag", policyValidator(p))
	return answer(w, http.StatusOK, showPolicy(p))
}

func showPolicy(p *control.PolicyDocument) api.PolicyDocument {
	return api.PolicyDocument{Name: p.Name, Document: json.RawMessage(p.Document), ETag: policyValidator(p)}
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
	wasRole := h.config.State.View().IsRole(name)
	err = h.edit(r, func(v *control.View) (control.Command, error) {
		p := control.PolicyDocument{Name: name, Document: string(document)}
		old, ok := v.PolicyDocument(name)
		if ok {
			p.Revision = old.Revision
		}
		if err := checkUnchanged(w, r, policyValidator(old), "policy", name); err != nil {
			return nil, err
		}
		for _, c := range v.QualifyRole(name) {
			if _, _, err := h.config.State.Propose(r.Context(), c); err != nil {
				return nil, err
			}
		}
		return control.PolicyPut{Policy: p}, nil
	})
	if err != nil {
		return err
	}
	if wasRole {
		warn(w, "until this policy is removed, the built-in role "+name+" is called "+access.RolePrefix+name+"; whoever has the role keeps it")
	}
	return h.getPolicy(w, r)
}

func (h *Handler) deletePolicy(w http.ResponseWriter, r *http.Request) error {
	name := chi.URLParam(r, "policy")
	if builtInPolicy(h.config.State.View(), name) != "" {
		return ais.NounErrorf(ais.NotFound, ais.NounUser, "policy %q is built in and cannot be removed", name)
	}
	return h.dropCurrent(w, r, func(v *control.View) (control.Command, error) {
		c := control.PolicyDelete{Name: name}
		old, ok := v.PolicyDocument(name)
		if ok {
			c.Removal = removalOf(r, v, old.Revision)
		}
		return c, checkUnchanged(w, r, policyValidator(old), "policy", name)
	})
}
