package iam

import (
	"slices"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// The values of a key's Status.
const (
	active   = "Active"
	inactive = "Inactive"
)

func showKey(k api.AccessKey) element {
	status := active
	if k.Disabled || k.Suspended || k.Expired {
		status = inactive
	}
	shown := parent("AccessKey", text("UserName", k.User), text("AccessKeyId", k.AccessKey), text("Status", status), date("CreateDate", k.Created.UnixMilli()))
	if k.SecretKey != "" {
		shown.children = append(shown.children, text("SecretAccessKey", k.SecretKey))
	}
	return shown
}

func createKey(r *request) ([]element, error) {
	k, err := r.accounts.CreateKey(r.call, api.AccessKeyCreate{User: r.userName()}, control.ServiceAccount{})
	if err != nil {
		return nil, limitExceeded.ifPrecondition(err)
	}
	if r.audit != nil {
		r.audit.Reply = map[string]string{"access_key": k.AccessKey}
	}
	return []element{showKey(k)}, nil
}

// keys returns the keys of the request's user. Only a caller who may list them learns whether the user exists.
func (r *request) keys() ([]api.AccessKey, error) {
	name := r.userName()
	keys, err := r.accounts.KeysOf(r.call, name)
	if err == nil && name != r.Identity.User.Name && name != access.RootName {
		_, err = r.named(user)
	}
	return keys, err
}

func listKeys(r *request) ([]element, error) {
	keys, err := r.keys()
	if err != nil {
		return nil, err
	}
	return list(r, "AccessKeyMetadata", keys, func(k api.AccessKey) string { return k.AccessKey }, showKey)
}

// keyID returns the parameter AccessKeyId if that key belongs to the request's user.
func (r *request) keyID() (string, error) {
	keys, err := r.keys()
	if err != nil {
		return "", err
	}
	id := r.Form.Get("AccessKeyId")
	if !slices.ContainsFunc(keys, func(k api.AccessKey) bool { return k.AccessKey == id }) {
		return "", noSuchEntity.errorf("user %q has no access key %.128q", r.userName(), id)
	}
	return id, nil
}

func updateKey(r *request) error {
	id, err := r.keyID()
	if err != nil {
		return err
	}
	_, err = r.accounts.ChangeKey(r.call, id, new(r.Form.Get("Status") == inactive), nil)
	return err
}

func deleteKey(r *request) error {
	id, err := r.keyID()
	if err != nil {
		return err
	}
	return deleteConflict.ifPrecondition(r.accounts.DeleteKey(r.call, id, nil))
}
