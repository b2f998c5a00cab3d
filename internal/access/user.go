package access

import (
	"slices"
	"strings"

	"github.com/ais/ais/internal/policy"
)

// Account is the account that all users of a cluster belong to, where AWS has 12 digits.
const Account = policy.Account

// RootID is the canonical id of the user that root keys belong to. It is the same in all clusters.
const RootID = "20bdd761a908318754bd9e8553484cf0e4ae85702ac5310b0bc57e0497c5499e"

// RootName is the name of that user.
const RootName = "root"

// RemovedPrefix begins the principal that replaces the name of a removed user or key in a bucket policy. It means nobody.
const RemovedPrefix = "arn:aws:iam::" + Account + ":removed/"

// User is who access keys belong to. It never changes: a change makes a new one.
type User struct {
	ID          string // canonical: what owners and grants are named by
	Name        string
	DisplayName string
	Email       string
	Tags        map[string][]string // values of aws:PrincipalTag/NAME, by lower-case name
	Labels      *Labels             // nil unless the IAM API has given it a path or tags
	Root        bool
	Disabled    bool // none of its credentials works
	IgnoresCase bool // in its name after the provider, as LDAP does
	// KeepsBuckets gives it access to all buckets that it owns, whatever its policies allow. That is the rule of release
	// 0.7.0, which holds until the upgrade is finalized.
	KeepsBuckets bool
	Groups       []string
	Policies     []*policy.Policy // its own, and those of its groups
	AccessKeys   []string
	Aliases      []string            // its email address and all its keys, also those out of use; see policy.Request.Aliases
	KeyLimits    map[string]KeyLimit // of the access keys that have one
	Limit        KeyLimit            // of the access key in use; see Using
	// KeyFingerprints tell each access key from other keys that have had its name. They reveal nothing of a secret.
	KeyFingerprints map[string]string
}

// Users finds users by name, canonical id, access key or email address. It is asked on requests, and answers from memory.
type Users interface {
	User(name string) (*User, bool)
}

// ARN is the name of the user in policies.
func (u *User) ARN() string {
	if u.Root {
		return "arn:aws:iam::" + Account + ":root"
	}
	return "arn:aws:iam::" + Account + ":user/" + u.Name
}

// Is reports whether a principal of a policy means the user: its ARN, canonical id, name, or one of its access keys or groups.
func (u *User) Is(principal string) bool {
	if group, ok := strings.CutPrefix(principal, GroupPrefix); ok && slices.Contains(u.Groups, group) {
		return true
	}
	return u.hasName(NameOf(principal)) || principal == u.ID || slices.Contains(u.AccessKeys, principal)
}

func (u *User) hasName(name string) bool {
	if u.IgnoresCase && strings.EqualFold(name, u.Name) {
		provider, _, _ := strings.Cut(u.Name, ":")
		return strings.HasPrefix(name, provider)
	}
	return name == u.Name || u.Root && name == RootName
}

// NameOf returns the name in the ARN of a user of this account, and any other principal unchanged.
func NameOf(principal string) string {
	rest, arn := strings.CutPrefix(principal, "arn:aws:iam::")
	account, resource, _ := strings.Cut(rest, ":")
	if !arn || account != Account && account != "" {
		return principal
	}
	if resource == RootName {
		return RootName
	}
	if name, ok := strings.CutPrefix(resource, "user/"); ok && name != RootName {
		return name
	}
	return principal
}

// Grantees is the optional part of Users that knows by which names a user may be given a right.
type Grantees interface {
	Grantable(name string) bool
}

// Grantee finds a user who is to be named in a policy or an ACL.
func Grantee(users Users, name string) (*User, bool) {
	if g, ok := users.(Grantees); ok && !g.Grantable(name) {
		return nil, false
	}
	return users.User(name)
}

// Known reports whether a principal of a policy can be taken: a user that there is, or an ARN of another account, which is
// nobody here.
func Known(users Users, principal string) bool {
	group, isGroup := strings.CutPrefix(principal, GroupPrefix)
	if groups, ok := users.(Groups); ok && isGroup && groups.HasGroup(group) {
		return true
	}
	rest, arn := strings.CutPrefix(principal, "arn:aws:")
	if !arn {
		_, ok := Grantee(users, principal)
		return ok
	}
	parts := strings.SplitN(rest, ":", 4)
	if len(parts) < 4 || parts[0] != "iam" && parts[0] != "sts" || parts[3] == "" {
		return false
	}
	name, user := strings.CutPrefix(parts[3], "user/")
	if !user || parts[2] != Account && parts[2] != "" {
		return true
	}
	u, ok := Grantee(users, name)
	return ok && u.hasName(name)
}

// Lists reports whether the user's own policies allow it to list a bucket, whatever the bucket says.
func (u *User) Lists(bucket string) bool {
	q := policy.Request{Action: "s3:ListBucket", Resource: policy.ResourcePrefix + bucket}
	allowed := false
	for _, p := range u.Policies {
		switch p.Evaluate(&q) {
		case policy.Deny:
			return false
		case policy.Allow:
			allowed = true
		}
	}
	return allowed
}
