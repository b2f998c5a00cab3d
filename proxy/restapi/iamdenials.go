package restapi

import (
	"net/http"

	"github.com/ais/ais/cmap/control"
)

// iamReads are the actions of IAM that return what the REST API shows of a user, group or policy. A Deny of any refuses it.
// Their changes need no such table: they need gate.Administer, which a caller with any Deny does not have.
var iamReads = map[string][]string{
	"user":   {"iam:GetUser", "iam:ListGroupsForUser", "iam:ListAttachedUserPolicies", "iam:ListUserPolicies", "iam:GetUserPolicy", "iam:ListAccessKeys"},
	"group":  {"iam:GetGroup", "iam:ListAttachedGroupPolicies", "iam:ListGroupPolicies", "iam:GetGroupPolicy"},
	"policy": {"iam:GetPolicy", "iam:GetPolicyVersion"},
}

// notDenied returns nil unless a policy of the caller denies an action of IAM on a user, group or policy.
// The name is "" for a listing.
func (h *Handler) notDenied(r *http.Request, kind, name string, actions ...string) error {
	return askedOf(r).caller.NotDeniedIAM(control.EntityOf(h.config.State.View(), kind, name), actions...)
}

// allowUserDetails also covers the policies that apply to the user.
func (h *Handler) allowUserDetails(r *http.Request, u *control.User) error {
	err := h.notDenied(r, "user", u.Name, iamReads["user"]...)
	for _, p := range control.PoliciesOf(h.config.State.View(), u) {
		if err == nil && p.Group != "" {
			err = h.notDenied(r, "group", p.Group, iamReads["group"]...)
		}
		if err == nil && !p.Inline {
			err = h.notDenied(r, "policy", p.Name, iamReads["policy"]...)
		}
	}
	return err
}

// allowListing refuses a listing that has a record which the caller may not read. Leaving that out would make an export incomplete.
func allowListing[T any](h *Handler, r *http.Request, action, kind string, listed []T, name func(T) string) error {
	if err := h.notDenied(r, kind, "", action); err != nil {
		return err
	}
	for _, one := range listed {
		if err := h.notDenied(r, kind, name(one), iamReads[kind]...); err != nil {
			return err
		}
	}
	return nil
}
