package s3

import (
	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/internal/request/gate"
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
	if len(r.bucket.Properties) == 0 && !r.hasACL() {
		if rules, err := r.h.config.Judge.Rules(r.bucket); err == nil && !rules.Ownership.ACLs() {
			return nil // as nearly all buckets are
		}
	}
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	if r.asksACL() && rules.Yields {
		if err := r.caller.NotDenied(gate.PutObjectACL, gate.Resource{Bucket: r.bucket, Key: r.address.key, New: true}); err != nil {
			return err
		}
		if rules, err = r.beginACLs(rules); err != nil {
			return err
		}
	}
	if !rules.Ownership.ACLs() {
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

// beginACLs switches ACLs on where they are off for as long as nobody sets one: tools that take them for granted do not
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
			return fail(codeAccessControlListNotSupported)
		}
		return nil
	case "bucket-owner-full-control":
		return nil
	case "private":
		if rules.Explicit {
			return fail(codeAccessControlListNotSupported)
		}
		return nil // many tools send it always
	default:
		if _, ok := cannedACL(acl, "", ""); !ok {
			return failArgument("", "x-amz-acl", acl)
		}
		return fail(codeAccessControlListNotSupported)
	}
}
