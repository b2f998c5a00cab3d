package iam

import (
	"slices"

	"github.com/ais/ais/internal/access"
)

// The values of a key's Status.
const (
	active   = "Active"
	inactive = "Inactive"
)

func showKey(k Key) element {
	status := active
	if k.Inactive {
		status = inactive
	}
	shown := parent("AccessKey", text("UserName", k.User), text("AccessKeyId", k.ID), text("Status", status), date("CreateDate", k.Created.UnixMilli()))
	if k.Secret != "" {
		shown.children = append(shown.children, text("SecretAccessKey", k.Secret))
	}
	return shown
}

func createKey(r *request) ([]element, error) {
	k, err := r.backend.CreateKey(r.userName())
	if err != nil {
		return nil, limitExceeded.ifPrecondition(err)
	}
	if r.audit != nil {
		r.audit.Reply = map[string]string{"access_key": k.ID}
	}
	return []element{showKey(k)}, nil
}

// keys returns the keys of the request's user. Only a caller who may list them learns whether the user exists.
func (r *request) keys() ([]Key, error) {
	name := r.userName()
	keys, err := r.backend.ListKeys(name)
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
	return list(r, "AccessKeyMetadata", keys, func(k Key) string { return k.ID }, showKey)
}

// keyID returns the parameter AccessKeyId if that key belongs to the request's user.
func (r *request) keyID() (string, error) {
	keys, err := r.keys()
	if err != nil {
		return "", err
	}
	id := r.Form.Get("AccessKeyId")
	if !slices.ContainsFunc(keys, func(k Key) bool { return k.ID == id }) {
		return "", noSuchEntity.errorf("user %q has no access key %.128q", r.userName(), id)
	}
	return id, nil
}

func updateKey(r *request) error {
	id, err := r.keyID()
	if err != nil {
		return err
	}
	return r.backend.DisableKey(id, r.Form.Get("Status") == inactive)
}

func deleteKey(r *request) error {
	id, err := r.keyID()
	if err != nil {
		return err
	}
	return deleteConflict.ifPrecondition(r.backend.DeleteKey(id))
}
