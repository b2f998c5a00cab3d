package client

import (
	"encoding/json"
	"time"
)

// User is who access keys belong to.
type User struct {
	Name        string   `json:"name"`
	ID          string   `json:"id"` // canonical: what owners and grantees are named by
	DisplayName string   `json:"display_name"`
	Email       string   `json:"email,omitempty"`
	ARN         string   `json:"arn"`
	Groups      []string `json:"groups"`
	Policies    []string `json:"policies"`
	// Inline are policies of its own, by name.
	Inline  map[string]json.RawMessage `json:"inline,omitempty"`
	Keys    []string                   `json:"keys"`
	Created *time.Time                 `json:"created,omitempty"`
	// A quota limits the sum of the buckets that the user owns; 0 is no limit. Usage is set when one user with a quota is read.
	QuotaBytes   int64      `json:"quota_bytes,omitempty"`
	QuotaObjects int64      `json:"quota_objects,omitempty"`
	Usage        *UserUsage `json:"usage,omitempty"`

	Disabled bool `json:"disabled,omitempty"`
	// Provider is set for the user of an identity provider. Its groups and policies are those of its latest claims.
	Provider   string     `json:"provider,omitempty"`
	SignedIn   bool       `json:"signed_in,omitempty"`    // its credentials may still be valid
	LastSignIn *time.Time `json:"last_sign_in,omitempty"` // a sign-in that an earlier one outlasts is not recorded

	ETag string `json:"etag,omitempty"` // see IfMatch

	// These are set when one user is read.
	Applied []AppliedPolicy `json:"applied,omitempty"`
	Buckets []string        `json:"buckets,omitempty"`  // that it owns
	NamedBy []string        `json:"named_by,omitempty"` // the buckets whose policy or ACL names it or one of its groups
}

// AppliedPolicy is a policy of a user, or of one of its groups.
type AppliedPolicy struct {
	Name     string          `json:"name"`
	Group    string          `json:"group,omitempty"`
	Inline   bool            `json:"inline,omitempty"`
	Document json.RawMessage `json:"document"`
}

// UserCreate asks for a new user, with a first access key.
type UserCreate struct {
	Name        string `json:"name"`
	ID          string `json:"id,omitempty"`           // "": one is drawn
	DisplayName string `json:"display_name,omitempty"` // "": the name
	Email       string `json:"email,omitempty"`
	// Policies nil: ownbuckets, which lets it make buckets and do everything with those.
	Policies  *[]string `json:"policies,omitempty"`
	Groups    []string  `json:"groups,omitempty"`
	AccessKey string    `json:"access_key,omitempty"` // "": drawn, with its secret
	SecretKey string    `json:"secret_key,omitempty"`

	QuotaBytes   int64 `json:"quota_bytes,omitempty"`
	QuotaObjects int64 `json:"quota_objects,omitempty"`
	Disabled     bool  `json:"disabled,omitempty"`
}

// UserCreated is a new user with its first access key, which is shown once.
type UserCreated struct {
	User
	AccessKey string `json:"access_key"`
	SecretKey string `json:"secret_key"`
}

// UserChange changes what is not nil. Of root only names can be changed.
type UserChange struct {
	ID          *string   `json:"id,omitempty"` // of root alone
	DisplayName *string   `json:"display_name,omitempty"`
	Email       *string   `json:"email,omitempty"`
	Groups      *[]string `json:"groups,omitempty"`
	Policies    *[]string `json:"policies,omitempty"`
	// Inline replaces policies of its own; null removes one.
	Inline map[string]json.RawMessage `json:"inline,omitempty"`
	// A quota of 0 removes the limit.
	QuotaBytes   *int64 `json:"quota_bytes,omitempty"`
	QuotaObjects *int64 `json:"quota_objects,omitempty"`
	// Disabled is all that can be changed for the user of an identity provider.
	Disabled *bool `json:"disabled,omitempty"`
	// Force takes a name of the form PROVIDER:NAME as it is, also if nobody has signed in under it.
	Force bool `json:"force,omitempty"`
}

// UserList is all users by name.
type UserList struct {
	Users []User `json:"users"`
}

// Group gives its policies to its members.
type Group struct {
	Name     string   `json:"name"`
	Policies []string `json:"policies"`
	Members  []string `json:"members"`

	Inline map[string]json.RawMessage `json:"inline,omitempty"`
	// Disabled denies the members everything.
	Disabled bool   `json:"disabled,omitempty"`
	ETag     string `json:"etag,omitempty"` // of all but the members; see IfMatch
}

// GroupChange is what a group is to be.
type GroupChange struct {
	Policies []string `json:"policies"`
	// Inline sets policies of its own; null removes one, and the others stay.
	Inline   map[string]json.RawMessage `json:"inline,omitempty"`
	Disabled *bool                      `json:"disabled,omitempty"` // nil: it stays
}

// GroupList is all groups by name.
type GroupList struct {
	Groups []Group `json:"groups"`
}

// AccessKey is an access key; its secret is shown only when it is made.
type AccessKey struct {
	AccessKey string    `json:"access_key"`
	SecretKey string    `json:"secret_key,omitempty"`
	User      string    `json:"user"`
	Disabled  bool      `json:"disabled"`
	Created   time.Time `json:"created"`

	Expires *time.Time       `json:"expires,omitempty"`
	Expired bool             `json:"expired,omitempty"`
	Policy  *json.RawMessage `json:"policy,omitempty"` // the most that the key allows

	Parent    string    `json:"parent,omitempty"`    // the key with which its user has created it
	Provider  string    `json:"provider,omitempty"`  // of its user
	Suspended bool      `json:"suspended,omitempty"` // its user or an ancestor is disabled, or its sign-in is suspended
	Replaces  *[]string `json:"replaces,omitempty"`  // keys that were rotated into this one
	Successor string    `json:"successor,omitempty"` // in a listing: the newer key because of which the descendants outlast this one
}

// AccessKeyCreate asks for another access key of a user.
type AccessKeyCreate struct {
	User      string `json:"user"`                 // "": the caller
	AccessKey string `json:"access_key,omitempty"` // "": drawn, with its secret
	SecretKey string `json:"secret_key,omitempty"`

	Expires *time.Time       `json:"expires,omitempty"` // nil: never
	Policy  *json.RawMessage `json:"policy,omitempty"`  // the key may do what both this policy and its user's permissions allow
}

// AccessKeyRotation asks for a new key in place of an old one, with the same policy.
type AccessKeyRotation struct {
	Grace   string     `json:"grace,omitempty"`   // how long the old key keeps working, such as "1h"; "": it is removed at once
	Expires *time.Time `json:"expires,omitempty"` // of the new key; nil: that of the old one
	// Cascade says whether the keys that were created with the old one are removed. It is required if there are any.
	Cascade *bool `json:"-"`
}

// AccessKeyChange switches a key off or on.
type AccessKeyChange struct {
	Disabled bool `json:"disabled"`
}

// AccessKeyList is access keys in order.
type AccessKeyList struct {
	Keys []AccessKey `json:"keys"`
}

// PolicyDocument is a policy that users and groups may have.
type PolicyDocument struct {
	Name     string          `json:"name"`
	Document json.RawMessage `json:"document"`
	Canned   bool            `json:"canned"`         // every cluster has it, and nobody changes it
	ETag     string          `json:"etag,omitempty"` // unless it is canned; see IfMatch
}

// PolicyList is all policies by name.
type PolicyList struct {
	Policies []PolicyDocument `json:"policies"`
}
