package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
)

func userPath(name string) string   { return "/v1/users/" + url.PathEscape(name) }
func keyPath(name string) string    { return "/v1/keys/" + url.PathEscape(name) }
func policyPath(name string) string { return "/v1/policies/" + url.PathEscape(name) }
func groupPath(name string) string  { return "/v1/groups/" + url.PathEscape(name) }

// WhoAmI returns the client's user, and what it may administer.
func (c *Client) WhoAmI(ctx context.Context) (*Caller, error) {
	who := new(Caller)
	return who, c.json(ctx, http.MethodGet, "/v1/whoami", nil, nil, who)
}

// AllUsers gives the stored users, and then those of identity providers.
func (c *Client) AllUsers(ctx context.Context) ([]User, error) {
	var out UserList
	err := c.listAll(ctx, "/v1/users", &out)
	return out.Users, err
}

// AllAccessKeys gives all access keys that the caller may see, also those of identity providers' users.
func (c *Client) AllAccessKeys(ctx context.Context) ([]AccessKey, error) {
	var out AccessKeyList
	err := c.listAll(ctx, "/v1/keys", &out)
	return out.Keys, err
}

func (c *Client) listAll(ctx context.Context, path string, out any) error {
	return c.json(ctx, http.MethodGet, path, url.Values{"all": {"true"}}, nil, out)
}

// Users gives the stored users by name.
func (c *Client) Users(ctx context.Context) ([]User, error) {
	var out UserList
	return out.Users, c.json(ctx, http.MethodGet, "/v1/users", nil, nil, &out)
}

// User gives one user.
func (c *Client) User(ctx context.Context, name string) (*User, error) {
	u := new(User)
	return u, c.json(ctx, http.MethodGet, userPath(name), nil, nil, u)
}

// CreateUser makes a user with a first access key.
func (c *Client) CreateUser(ctx context.Context, create UserCreate) (*UserCreated, error) {
	u := new(UserCreated)
	return u, c.json(ctx, http.MethodPost, "/v1/users", nil, create, u)
}

// ChangeUser changes a user.
func (c *Client) ChangeUser(ctx context.Context, name string, change UserChange) (*User, error) {
	u := new(User)
	return u, c.json(ctx, http.MethodPatch, userPath(name), nil, change, u)
}

// DeleteUser removes a user with its keys.
func (c *Client) DeleteUser(ctx context.Context, name string) error {
	return c.json(ctx, http.MethodDelete, userPath(name), nil, nil, nil)
}

// Groups gives all groups by name.
func (c *Client) Groups(ctx context.Context) ([]Group, error) {
	var out GroupList
	return out.Groups, c.json(ctx, http.MethodGet, "/v1/groups", nil, nil, &out)
}

// PutGroup makes a group, or gives it other policies.
func (c *Client) PutGroup(ctx context.Context, name string, policies []string) (*Group, error) {
	return c.ChangeGroup(ctx, name, GroupChange{Policies: policies})
}

// ChangeGroup is PutGroup with inline policies.
func (c *Client) ChangeGroup(ctx context.Context, name string, change GroupChange) (*Group, error) {
	g := new(Group)
	return g, c.json(ctx, http.MethodPut, groupPath(name), nil, change, g)
}

// DeleteGroup removes a group without members.
func (c *Client) DeleteGroup(ctx context.Context, name string) error {
	return c.json(ctx, http.MethodDelete, groupPath(name), nil, nil, nil)
}

// AccessKeys gives the access keys of a user, or if it is "" all that the caller may see.
func (c *Client) AccessKeys(ctx context.Context, user string) ([]AccessKey, error) {
	var out AccessKeyList
	var query url.Values
	if user != "" {
		query = url.Values{"user": {user}}
	}
	return out.Keys, c.json(ctx, http.MethodGet, "/v1/keys", query, nil, &out)
}

// CreateAccessKey makes another access key of a user.
func (c *Client) CreateAccessKey(ctx context.Context, create AccessKeyCreate) (*AccessKey, error) {
	k := new(AccessKey)
	return k, c.json(ctx, http.MethodPost, "/v1/keys", nil, create, k)
}

// RotateAccessKey replaces a key by a new one with the same policy, and returns that with its secret.
func (c *Client) RotateAccessKey(ctx context.Context, name string, rotation AccessKeyRotation) (*AccessKey, error) {
	k := new(AccessKey)
	var query url.Values
	if rotation.Cascade != nil {
		query = cascadeQuery(*rotation.Cascade)
	}
	return k, c.json(ctx, http.MethodPost, keyPath(name)+"/rotate", query, rotation, k)
}

// SwitchAccessKey switches a key off or on.
func (c *Client) SwitchAccessKey(ctx context.Context, name string, disabled bool) (*AccessKey, error) {
	k := new(AccessKey)
	return k, c.json(ctx, http.MethodPatch, keyPath(name), nil, AccessKeyChange{Disabled: disabled}, k)
}

// DeleteAccessKey removes a key.
func (c *Client) DeleteAccessKey(ctx context.Context, name string) error {
	return c.json(ctx, http.MethodDelete, keyPath(name), nil, nil, nil)
}

// DisableAccessKeyCascade disables a key. cascade says whether that suspends the keys that were created with it.
func (c *Client) DisableAccessKeyCascade(ctx context.Context, name string, cascade bool) error {
	return c.json(ctx, http.MethodPatch, keyPath(name), cascadeQuery(cascade), AccessKeyChange{Disabled: true}, new(AccessKey))
}

// DeleteAccessKeyCascade removes a key. cascade says whether that removes the keys that were created with it.
func (c *Client) DeleteAccessKeyCascade(ctx context.Context, name string, cascade bool) error {
	return c.json(ctx, http.MethodDelete, keyPath(name), cascadeQuery(cascade), nil, nil)
}

func cascadeQuery(cascade bool) url.Values {
	return url.Values{"cascade": {strconv.FormatBool(cascade)}}
}

// Policies gives all policies that users may have.
func (c *Client) Policies(ctx context.Context) ([]PolicyDocument, error) {
	var out PolicyList
	return out.Policies, c.json(ctx, http.MethodGet, "/v1/policies", nil, nil, &out)
}

// Policy gives one policy.
func (c *Client) Policy(ctx context.Context, name string) (*PolicyDocument, error) {
	p := new(PolicyDocument)
	return p, c.json(ctx, http.MethodGet, policyPath(name), nil, nil, p)
}

// PutPolicy makes or replaces a policy.
func (c *Client) PutPolicy(ctx context.Context, name string, document json.RawMessage) (*PolicyDocument, error) {
	p := new(PolicyDocument)
	return p, c.json(ctx, http.MethodPut, policyPath(name), nil, document, p)
}

// DeletePolicy removes a policy that nobody has.
func (c *Client) DeletePolicy(ctx context.Context, name string) error {
	return c.json(ctx, http.MethodDelete, policyPath(name), nil, nil, nil)
}
