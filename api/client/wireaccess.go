package client

import "encoding/json"

// Grant gives a user or a group access to the keys of a bucket that begin with a prefix.
type Grant struct {
	User   string `json:"user,omitempty"`
	Group  string `json:"group,omitempty"`
	Prefix string `json:"prefix,omitempty"`
	Read   bool   `json:"read"`
	Write  bool   `json:"write"`
}

// GrantList is the grants of a bucket.
type GrantList struct {
	Grants []Grant `json:"grants"`
}

// GrantResult is the result of giving or revoking a grant.
type GrantResult struct {
	Changed []Grant `json:"changed"` // the rights that were added or taken
	// Remaining describes the access that a revocation has left, because it comes by another route.
	Remaining []string `json:"remaining,omitempty"`
}

// AccessCheck says whether a user has a permission, and why.
type AccessCheck struct {
	Allowed bool   `json:"allowed"`
	User    string `json:"user"`
	Action  string `json:"action"`
	Source  string `json:"source"` // the kind of rule that has decided, such as "bucket_policy"
	By      string `json:"by"`     // completes "allowed by" or "denied by"
	// Statement is absent unless one statement has decided.
	Statement  json.RawMessage  `json:"statement,omitempty"`
	Conditions []ConditionValue `json:"conditions,omitempty"`
}

// ConditionValue is a condition key that a check has read. Assumed is set if a real request may have another value.
type ConditionValue struct {
	Key     string   `json:"key"`
	Values  []string `json:"values,omitempty"`
	Assumed bool     `json:"assumed,omitempty"`
}

// PublicAccess is what a bucket allows to callers without a key.
type PublicAccess struct {
	Prefixes []PublicPrefix `json:"prefixes"`
	// Remaining describes other anonymous access. After a prefix was made private, it is all that still opens that prefix.
	Remaining []string `json:"remaining"`
}

// PublicPrefix lets anyone download the objects whose keys begin with Prefix.
type PublicPrefix struct {
	Prefix string `json:"prefix"`
	List   bool   `json:"list"` // anyone may list them too
}

// PublicChange makes a prefix public or private.
type PublicChange struct {
	Prefix string `json:"prefix,omitempty"`
	Public *bool  `json:"public"` // required
	List   bool   `json:"list,omitempty"`
}
