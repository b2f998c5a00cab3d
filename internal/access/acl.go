package access

import (
	"slices"
	"strings"

	"github.com/ais/ais"
)

// Permission is what an ACL grants.
type Permission byte

const (
	Read        Permission = 'R'
	Write       Permission = 'W'
	ReadACP     Permission = 'r'
	WriteACP    Permission = 'w'
	FullControl Permission = 'F'
)

// Groups that may be granted something, in the place of a canonical id.
const (
	AllUsers           = "*"
	AuthenticatedUsers = "@"
	LogDelivery        = "#"
)

// Grant is one line of an ACL.
type Grant struct {
	Permission Permission
	To         string // a canonical user id, or a group
}

// GrantsMax is how many grants an ACL may have.
const GrantsMax = 100

// ACL is an access control list. nil is the private one, by which the owner alone may do everything; a list without
// grants is another.
type ACL []Grant

// ParseACL reads what String gives.
func ParseACL(s string) (ACL, error) {
	switch s {
	case "":
		return nil, nil
	case "-":
		return ACL{}, nil
	}
	var a ACL
	for line := range strings.SplitSeq(s, "\n") {
		if len(line) < 2 || strings.IndexByte("RWrwF", line[0]) < 0 {
			return nil, ais.Errorf(ais.Corrupt, "invalid line in access control list: %.80q", line)
		}
		a = append(a, Grant{Permission: Permission(line[0]), To: line[1:]})
	}
	return a, nil
}

func (a ACL) String() string {
	if a == nil {
		return ""
	}
	if len(a) == 0 {
		return "-"
	}
	lines := make([]string, len(a))
	for i, g := range a {
		lines[i] = string(g.Permission) + g.To
	}
	return strings.Join(lines, "\n")
}

// Grants gives the lines of the ACL of what owner owns.
func (a ACL) Grants(owner string) []Grant {
	if a == nil {
		return []Grant{{FullControl, owner}}
	}
	return a
}

// Public reports whether everybody, or every user, is granted something.
func (a ACL) Public() bool {
	return slices.ContainsFunc(a, func(g Grant) bool { return g.To == AllUsers || g.To == AuthenticatedUsers })
}

// grants reports whether a user, nil for nobody, has a permission. Groups do not count if ignorePublic is set.
func (a ACL) grants(p Permission, u *User, ignorePublic bool) bool {
	return slices.ContainsFunc(a, func(g Grant) bool {
		if g.Permission != p && g.Permission != FullControl {
			return false
		}
		switch g.To {
		case AllUsers:
			return !ignorePublic
		case AuthenticatedUsers:
			return !ignorePublic && u != nil
		}
		return u != nil && u.ID == g.To
	})
}

// onBucket and onObject are the permissions that actions need, where an ACL can give them: those that are asked of the
// bucket, and of the object itself.
var onBucket = map[string]Permission{
	"s3:ListBucket": Read, "s3:ListBucketVersions": Read, "s3:ListBucketMultipartUploads": Read,
	"s3:PutObject": Write, "s3:DeleteObject": Write,
	"s3:GetBucketAcl": ReadACP, "s3:PutBucketAcl": WriteACP,
}

var onObject = map[string]Permission{
	"s3:GetObject": Read, "s3:GetObjectVersion": Read, "s3:GetObjectAttributes": Read, "s3:GetObjectVersionAttributes": Read,
	"s3:GetObjectAcl": ReadACP, "s3:GetObjectVersionAcl": ReadACP,
	"s3:PutObjectAcl": WriteACP, "s3:PutObjectVersionAcl": WriteACP,
}

// onOwn are the actions that WRITE on a bucket allows only for the grantee's own objects and uploads.
var onOwn = map[string]bool{
	"s3:AbortMultipartUpload": true, "s3:ListMultipartUploadParts": true, "s3:PutObjectTagging": true, "s3:DeleteObjectTagging": true,
}
