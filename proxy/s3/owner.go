package s3

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/gate"
)

// named gives the canonical id and the display name of an owner or grantee. Whoever is not known any more, or never was by
// an id, stands for root: what nobody owns is root's.
func (h *Handler) named(id string) (canonical, name string) {
	u, ok := h.config.Users.User(id)
	if !ok || u.ID != id {
		if u, ok = h.config.Users.User(access.RootName); !ok {
			return id, id
		}
	}
	return u.ID, u.DisplayName
}

// ownerOf is the canonical id of who owns a bucket.
func (h *Handler) ownerOf(b *ais.Bucket) string {
	id, _ := h.named(b.Owner)
	return id
}

// ownedAsExpected reports whether a bucket belongs to whom a client expects, if it says so: by the account, as AWS knows
// it, by the canonical id, the name or an access key of the owner.
func (h *Handler) ownedAsExpected(b *ais.Bucket, owner []byte) bool {
	if len(owner) == 0 || string(owner) == access.Account {
		return true
	}
	id, name := h.named(b.Owner)
	if string(owner) == id || string(owner) == name {
		return true
	}
	u, ok := h.config.Users.User(string(owner))
	return ok && u.ID == id
}

// objectOwner is who owns an object of the bucket of the request.
func (r *request) objectOwner(o *ais.Object, rules *access.Rules) string {
	owner := gate.Owner(r.h.config.Users, o.Attributes.Owner)
	if !rules.Ownership.ACLs() || owner == "" {
		return r.h.ownerOf(r.bucket)
	}
	id, _ := r.h.named(owner)
	return id
}

// own says who owns what the request writes, and who else may have it, in the attributes of a new object or upload.
func (r *request) own(a *ais.Attributes) error {
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	switch mode := rules.ACLMode(); {
	case mode == access.ACLsIgnored:
		return nil
	case mode == access.ACLsAuto && r.asksACL():
		return r.share(a)
	case mode != access.ACLsEnabled:
		return r.refuseACL(rules)
	}
	bucketOwner := r.h.ownerOf(r.bucket)
	writer := bucketOwner
	if u := r.identity.User; u != nil {
		writer = u.ID
	}
	if rules.Ownership == access.BucketOwnerPreferred && r.header(headerACL) == "bucket-owner-full-control" {
		writer = bucketOwner
	}
	acl, err := r.headerACL(writer, bucketOwner)
	if err != nil {
		return err
	}

	a.ACL = []byte(acl.String())
	if len(a.ACL) == 0 {
		a.ACL = nil
	}
	a.Owner = writer
	return nil
}

// share gives a new object the ACL of the request. The object belongs to the bucket's owner.
func (r *request) share(a *ais.Attributes) error {
	owner := r.h.ownerOf(r.bucket)
	acl, err := r.headerACL(owner, owner)
	if acl != nil {
		a.ACL = []byte(acl.ForAuto(owner).String())
	}
	return err
}

// asksACL reports whether the headers give somebody else than the owners something.
func (r *request) asksACL() bool {
	switch canned := r.header(headerACL); canned {
	case "":
		return r.hasACL()
	case "private", "bucket-owner-full-control":
		return false
	default:
		_, ok := cannedACL(canned, "", "")
		return ok
	}
}

// beginACLs switches ACLs on for the first ACL of a bucket in the mode auto: tools that take them for granted do not
// ask first. Who sets it must be one who may say who owns what. It gives the rules that hold then.
func (r *request) beginACLs(rules *access.Rules) (*access.Rules, error) {
	if !rules.Yields || r.caller.Allow(string(actionPutOwnership), gate.Resource{Bucket: r.bucket}) != nil {
		return rules, nil
	}
	err := r.changeBucket(actionPutOwnership, func(b *ais.Bucket) error {
		if _, said := b.Properties[access.OwnershipProperty]; !said {
			setProperty(b, access.OwnershipProperty, string(appendOwnership(nil, access.ObjectWriter)))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return r.h.config.Judge.Rules(r.bucket)
}

// refuseACL refuses an ACL where there are none, but for those that change nothing.
func (r *request) refuseACL(rules *access.Rules) error {
	switch acl := r.header(headerACL); acl {
	case "":
		if r.hasACL() {
			return noACLs(rules)
		}
		return nil
	case "bucket-owner-full-control":
		return nil
	case "private":
		if rules.Explicit && rules.ACLMode() != access.ACLsIgnored {
			return fail(codeAccessControlListNotSupported)
		}
		return nil // many tools send it always
	default:
		if _, ok := cannedACL(acl, "", ""); !ok {
			return failArgument("", "x-amz-acl", acl)
		}
		return noACLs(rules)
	}
}

// noACLs is the refusal of an ACL that would have no effect. Where uploads lose theirs, it has the status that MinIO sends.
func noACLs(rules *access.Rules) error {
	if rules.ACLMode() == access.ACLsIgnored {
		return failWith(codeNotImplemented, "This bucket ignores ACLs. Use a bucket policy, or run 'ais bucket props BUCKET acls=auto'.")
	}
	return fail(codeAccessControlListNotSupported)
}
