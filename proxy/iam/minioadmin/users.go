package minioadmin

import (
	"crypto/subtle"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/accounts"
)

// The status of a user or group.
const (
	enabled  = "enabled"
	disabled = "disabled"
)

func isDisabled(status string) (bool, error) {
	if status != enabled && status != disabled {
		return false, ais.Errorf(ais.Invalid, "status %.40q: want %s or %s", status, enabled, disabled)
	}
	return status == disabled, nil
}

func showStatus(off bool) string {
	if off {
		return disabled
	}
	return enabled
}

// isMinIOUser is false for root and its stand-in, because MinIO's root is no user.
func isMinIOUser(u *control.User) bool { return u.Name != access.RootName && !isStandIn(u) }

func allUsers(v *control.View) []*control.User {
	return slices.DeleteFunc(slices.Clone(v.Users()), func(u *control.User) bool { return !isMinIOUser(u) })
}

func findUser(v *control.View, name string) (*control.User, error) {
	if u, ok := v.User(name); ok && isMinIOUser(u) {
		return u, nil
	}
	return nil, noSuchUser.errorf("The specified user does not exist: %.128q", name)
}

// ownKey returns the access key that has the name of its user. A user that was not made by mc may have none.
func ownKey(v *control.View, user string) (*control.Key, bool) {
	k, ok := v.Key(user)
	return k, ok && !k.Root && k.User == user
}

func (r *request) editUser(name string, change func(*control.User)) error {
	return r.edit(func(v *control.View) error {
		old, err := findUser(v, name)
		if err != nil {
			return err
		}
		u := *old
		change(&u)
		if u.Disabled == old.Disabled && slices.Equal(u.Groups, old.Groups) {
			return nil
		}
		return r.accounts.StoreUser(r.call, u)
	})
}

// addUser gives a user that exists the new secret and status, as MinIO does.
func addUser(r *request) error {
	name, err := r.parameter("accessKey")
	if err != nil {
		return err
	}
	in := struct{ SecretKey, Status string }{Status: enabled}
	if err := r.read(&in); err != nil {
		return err
	}
	r.auditParameter("accessKey", name)
	r.auditParameter("status", in.Status)
	off, err := isDisabled(in.Status)
	if err != nil {
		return err
	}
	if err := control.CheckSecret(name, in.SecretKey); err != nil {
		return err
	}
	err = r.edit(func(v *control.View) error {
		u, exists := v.User(name)
		if name == standInName || exists && !isMinIOUser(u) {
			return ais.Errorf(ais.Invalid, "the user name %q is reserved", name)
		}
		if !exists {
			_, err := r.accounts.CreateUser(r.call, api.UserCreate{Name: name, Policies: &[]string{}, AccessKey: name, SecretKey: in.SecretKey, Disabled: off})
			return err
		}
		if k, ok := ownKey(v, name); ok {
			return r.replaceKey(k, *k, in.SecretKey)
		}
		_, err := r.accounts.CreateKey(r.call, api.AccessKeyCreate{User: name, AccessKey: name, SecretKey: in.SecretKey}, control.ServiceAccount{})
		return err
	})
	if err != nil {
		return err
	}
	return r.switchUser(name, off)
}

// replaceKey keeps a secret that is set again, so that repeating a script ends no session and no job.
func (r *request) replaceKey(old *control.Key, changed control.Key, secret string) error {
	current, err := r.service.config.Secret(old.AccessKey, nil, r.now())
	if err == nil && subtle.ConstantTimeCompare([]byte(current), []byte(secret)) == 1 {
		secret = ""
	}
	return r.accounts.ReplaceKey(r.call, *old, changed, secret)
}

func setUserStatus(r *request) error {
	name, err := r.parameter("accessKey")
	if err != nil {
		return err
	}
	off, err := isDisabled(r.Form.Get("status"))
	if err != nil {
		return err
	}
	if off && name == r.Identity.User.Name {
		return ais.Errorf(ais.Invalid, "a user cannot disable itself")
	}
	return r.switchUser(name, off)
}

// switchUser also enables the user's own key, because 'ais user import' disables that instead of the user.
func (r *request) switchUser(name string, off bool) error {
	if err := r.editUser(name, func(u *control.User) { u.Disabled = off }); err != nil {
		return err
	}
	if k, ok := ownKey(r.view(), name); ok && k.Disabled && !off {
		return r.switchKey(name, false)
	}
	return nil
}

func (r *request) switchKey(accessKey string, off bool) error {
	_, err := r.accounts.ChangeKey(r.call, accessKey, &off, nil)
	return err
}

func removeUser(r *request) error {
	name, err := r.parameter("accessKey")
	if err != nil {
		return err
	}
	if _, err := findUser(r.view(), name); err != nil {
		return err
	}
	if name == r.Identity.User.Name {
		return ais.Errorf(ais.Invalid, "a user cannot remove itself")
	}
	return r.accounts.DeleteUser(r.call, name)
}

type userInfo struct {
	PolicyName string   `json:"policyName,omitempty"`
	Status     string   `json:"status"`
	MemberOf   []string `json:"memberOf,omitempty"`
}

func showUser(v *control.View, u *control.User) userInfo {
	k, hasKey := ownKey(v, u.Name)
	return userInfo{PolicyName: strings.Join(shownNames(v, u.Policies), ","), Status: showStatus(u.Disabled || hasKey && k.Disabled), MemberOf: shownGroups(u.Groups)}
}

func describeUser(r *request) (any, error) {
	name, err := r.parameter("accessKey")
	if err != nil {
		return nil, err
	}
	if err := r.accounts.AllowRead(r.call, accounts.User, name); err != nil {
		return nil, err
	}
	v := r.view()
	u, err := findUser(v, name)
	if err != nil {
		return nil, err
	}
	return showUser(v, u), nil
}

func listUsers(r *request) (any, error) {
	v := r.view()
	shown := map[string]userInfo{}
	for _, u := range allUsers(v) {
		shown[u.Name] = showUser(v, u)
	}
	return shown, r.accounts.AllowList(r.call, accounts.User, sortedKeys(shown))
}
