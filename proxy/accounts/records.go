package accounts

import (
	"reflect"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

// These operations are for IAM and mc admin, which edit a copy of a whole record. A record of revision 0 is new, and an
// outdated revision fails with kind Precondition. A new policy document in a record must come from AcceptDocument.

// CreateBareUser creates a user without rights and without an access key.
func (s *Service) CreateBareUser(call *Call, name string, labels *control.Labels) error {
	if err := call.Caller.Admin(); err != nil {
		return err
	}
	u, err := s.newUser(call, api.UserCreate{Name: name, Policies: new([]string)})
	if err != nil {
		return err
	}
	u.Labels = labels
	return s.propose(call, control.UserPut{User: u})
}

// StoreUser stores the record of a user.
func (s *Service) StoreUser(call *Call, u control.User) error {
	if err := call.Caller.Admin(); err != nil {
		return err
	}
	c, err := s.userCommand(call, u, api.UserChange{})
	if err != nil {
		return err
	}
	return s.propose(call, c)
}

// StoreGroup stores the record of a group.
func (s *Service) StoreGroup(call *Call, g control.Group) error {
	if err := call.Caller.Admin(); err != nil {
		return err
	}
	if err := CheckNames(s.config.State.View(), nil, g.Policies); err != nil {
		return err
	}
	return s.propose(call, control.GroupPut{Group: g})
}

// StorePolicy stores the record of a policy.
func (s *Service) StorePolicy(call *Call, p control.PolicyDocument) error {
	if err := call.Caller.Admin(); err != nil {
		return err
	}
	return s.propose(call, control.PolicyPut{Policy: p})
}

// ReplaceKey stores changed in place of old, with a new secret unless that is "". It gives an administrator nothing new:
// it could remove the key and create another of the same name.
func (s *Service) ReplaceKey(call *Call, old, changed control.Key, secret string) error {
	if err := call.Caller.Admin(); err != nil {
		return err
	}
	if old.Root || old.Login != "" {
		return ais.NounErrorf(ais.Denied, ais.NounKey, "access key %q belongs to root or to an identity provider's user, and cannot be changed", old.AccessKey)
	}
	if secret != "" {
		if err := control.CheckSecret(old.AccessKey, secret); err != nil {
			return err
		}
		sealed, err := s.config.Secrets.SealSecret(call.Context, old.AccessKey, secret)
		if err != nil {
			return err
		}
		changed.Secret = ""
		changed.Sealed = sealed
		changed.CreatedUnix = max(call.At.UnixMilli(), old.CreatedUnix+1) // by which other sites notice a new secret
	}
	if reflect.DeepEqual(old, changed) {
		return nil
	}
	return s.propose(call, control.KeySwap{Old: []control.Key{old}, New: []control.Key{changed}})
}
