package restapi

import (
	"net/http"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/grants"
)

func (h *Handler) getPublicAccess(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	b, err := h.allowedBucket(r, "s3:GetBucketPolicy")
	if err != nil {
		return err
	}
	rules, err := h.gate.Rules(b)
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, showPublicAccess(rules, b.Name, grants.OtherOpenings(rules, b.Name)))
}

func (h *Handler) changePublicAccess(w http.ResponseWriter, r *http.Request) error {
	in, err := readPublicChange(r)
	if err != nil {
		return err
	}
	if _, err := h.allowedBucket(r, "s3:GetBucketPolicy"); err != nil { // the reply quotes the policy
		return err
	}
	var warnings []string
	b, err := h.editBucketPolicy(r, func(old *ais.Bucket) (ais.Bucket, error) {
		if !*in.Public {
			return grants.MakePrivate(old, in.Prefix)
		}
		rules, err := h.gate.Rules(old)
		if err != nil {
			return *old, err
		}
		if warnings, err = grants.CheckPublic(rules, old.Name, in.Prefix); err != nil {
			return *old, err
		}
		return grants.MakePublic(old, grants.PublicPrefix{Prefix: in.Prefix, List: in.List})
	})
	if err != nil {
		return err
	}
	rules, err := h.gate.Rules(b)
	if err != nil {
		return err
	}
	var remaining []string
	if !*in.Public {
		remaining = grants.StillOpen(rules, b.Name, in.Prefix)
	}
	warn(w, warnings...)
	return answer(w, http.StatusOK, showPublicAccess(rules, b.Name, remaining))
}

func readPublicChange(r *http.Request) (in api.PublicChange, err error) {
	if err := readInto(r, &in); err != nil {
		return in, err
	}
	switch {
	case in.Public == nil:
		err = ais.Errorf(ais.Invalid, "set public to true or false")
	case in.List && !*in.Public:
		err = ais.Errorf(ais.Invalid, "list applies only to a public prefix")
	case strings.HasSuffix(in.Prefix, "*"):
		err = ais.Errorf(ais.Invalid, "prefix %q: a prefix has no wildcards, so leave out the final *", in.Prefix)
	case in.Prefix != "":
		err = ais.CheckName(in.Prefix)
	}
	return in, err
}

func showPublicAccess(rules *access.Rules, bucket string, remaining []string) api.PublicAccess {
	out := api.PublicAccess{Prefixes: []api.PublicPrefix{}, Remaining: append([]string{}, remaining...)}
	for _, p := range grants.PublicPrefixes(rules.Policy, bucket) {
		out.Prefixes = append(out.Prefixes, api.PublicPrefix(p))
	}
	return out
}
