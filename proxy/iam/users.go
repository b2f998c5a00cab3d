package iam

import (
	"strings"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// isIAMUser is false for root, as in AWS.
func isIAMUser(u *control.User) bool { return u.Name != access.RootName }

func allUsers(v *control.View) (all []*record) {
	for _, u := range v.Users() {
		if isIAMUser(u) {
			all = append(all, userRecord(u))
		}
	}
	return all
}

func createUser(r *request) ([]element, error) {
	labels, err := r.newLabels()
	if err != nil {
		return nil, err
	}
	if err := r.accounts.CreateBareUser(r.call, r.Form.Get("UserName"), labels); err != nil {
		return nil, err
	}
	return getUser(r)
}

// userName returns the parameter UserName, whose default is the caller.
func (r *request) userName() string {
	if r.Form.Has("UserName") {
		return r.Form.Get("UserName")
	}
	return r.Identity.User.Name
}

func getUser(r *request) ([]element, error) {
	if caller := r.Identity.User; caller.Root && !r.Form.Has("UserName") {
		return []element{parent("User", text("UserId", caller.ID), text("Arn", caller.ARN()))}, nil
	}
	u, err := user.find(r.service.view(), r.userName())
	if err != nil {
		return nil, err
	}
	return []element{u.show()}, nil
}

func listUsers(r *request) ([]element, error) {
	return r.listRecords("Users", allUsers(r.service.view()), (*record).show)
}

// deleteUser is stricter than the REST route: Terraform relies on the refusal to protect what it does not manage.
func deleteUser(r *request) error {
	u, err := r.named(user)
	switch {
	case err != nil:
		return err
	case len(control.KeysOf(r.service.view(), u.name)) > 0:
		return deleteConflict.errorf("%s has access keys: delete them first", u)
	case len(u.groups) > 0:
		return deleteConflict.errorf("%s is in the group %q: remove it from there first", u, u.groups[0])
	}
	if err := checkNoPolicies(u); err != nil {
		return err
	}
	return deleteConflict.ifPrecondition(r.accounts.DeleteUser(r.call, u.name))
}

// listNone lists a kind of credential that ais does not issue.
func listNone(r *request) ([]element, error) {
	if r.Form.Has("UserName") {
		if _, err := r.named(user); err != nil {
			return nil, err
		}
	}
	name := strings.TrimPrefix(r.Form.Get("Action"), "List")
	return r.listRecords(strings.TrimPrefix(name, "Signing"), nil, nil)
}

func deleteLoginProfile(r *request) error {
	return noSuchEntity.errorf("user %.128q has no login profile: ais stores no passwords", r.userName())
}
