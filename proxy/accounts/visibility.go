package accounts

import (
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
)

// iamReads are the actions of IAM that return what is shown of a record. A Deny of any refuses reading it.
// Changes need no such table: they need gate.Administer, which a caller with any Deny does not have.
var iamReads = map[Kind][]string{
	User:   {"iam:GetUser", "iam:ListGroupsForUser", "iam:ListAttachedUserPolicies", "iam:ListUserPolicies", "iam:GetUserPolicy", "iam:ListAccessKeys"},
	Group:  {"iam:GetGroup", "iam:ListAttachedGroupPolicies", "iam:ListGroupPolicies", "iam:GetGroupPolicy"},
	Policy: {"iam:GetPolicy", "iam:GetPolicyVersion"},
}

// iamListings are the actions of IAM that list a kind of record.
var iamListings = map[Kind]string{User: "iam:ListUsers", Group: "iam:ListGroups", Policy: "iam:ListPolicies"}

// AllowRead allows showing a record, which need not exist. For a user, it covers the policies that apply.
func (s *Service) AllowRead(call *Call, kind Kind, name string) error {
	if err := call.Caller.May(gate.ViewUsers); err != nil {
		return err
	}
	if u, ok := s.config.State.View().User(name); ok && kind == User {
		return s.allowUserDetails(call, u)
	}
	return s.notDenied(call, kind, name, iamReads[kind]...)
}

// AllowList allows a listing of some records. It refuses one with a record that the caller may not read, because leaving
// that out would make an export incomplete.
func (s *Service) AllowList(call *Call, kind Kind, names []string) error {
	if err := call.Caller.May(gate.ViewUsers); err != nil {
		return err
	}
	if err := s.notDenied(call, kind, "", iamListings[kind]); err != nil {
		return err
	}
	for _, name := range names {
		if err := s.notDenied(call, kind, name, iamReads[kind]...); err != nil {
			return err
		}
	}
	return nil
}

// AllowListKeys allows showing the access keys of a user.
func (s *Service) AllowListKeys(call *Call, user string) error {
	if _, err := s.keyViewerOf(call, user); err != nil {
		return err
	}
	return s.notDenied(call, User, user, "iam:ListAccessKeys")
}

// keyViewerOf allows seeing the keys of a user, or for "" some keys. It returns the only user whose keys the caller may
// see, or "" if it may see all.
func (s *Service) keyViewerOf(call *Call, user string) (owner string, _ error) {
	refusal := call.Caller.May(gate.ViewUsers)
	if refusal == nil {
		return "", nil
	}
	rights, err := s.keyRightsOf(call)
	if err != nil {
		return "", err
	}
	if user != "" && user != rights.owner {
		return "", refusal
	}
	return rights.owner, nil
}

// allowUserDetails also covers the policies that apply to the user.
func (s *Service) allowUserDetails(call *Call, u *control.User) error {
	err := s.notDenied(call, User, u.Name, iamReads[User]...)
	for _, p := range control.PoliciesOf(s.config.State.View(), u) {
		if err == nil && p.Group != "" {
			err = s.notDenied(call, Group, p.Group, iamReads[Group]...)
		}
		if err == nil && !p.Inline {
			err = s.notDenied(call, Policy, p.Name, iamReads[Policy]...)
		}
	}
	return err
}

// notDenied returns nil unless a policy of the caller denies an action of IAM on a record. The name is "" for a listing.
func (s *Service) notDenied(call *Call, kind Kind, name string, actions ...string) error {
	return call.Caller.NotDeniedIAM(control.EntityOf(s.config.State.View(), string(kind), name), actions...)
}

func namesOf[T any](records []T, name func(T) string) []string {
	names := make([]string, len(records))
	for i, record := range records {
		names[i] = name(record)
	}
	return names
}
