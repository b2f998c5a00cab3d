package gate

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/replicamark"
	"github.com/ais/ais/internal/validator"
)

// Put stores an object. a holds the attributes that the client asked for; Put adds the bucket's defaults to it, and
// r.Seal must return it. A front end that encrypts the body itself sets a.Encryption.
func (c *Caller) Put(r *ais.PutRequest, a *ais.Attributes) (*ais.Object, error) {
	if err := c.underCondition(&r.Condition, func() error { return c.AllowNew(r.Bucket, r.Name, a) }); err != nil {
		return nil, err
	}
	if err := c.allowCompare(Resource{Bucket: r.Bucket, Key: r.Name}, &r.Condition); err != nil {
		return nil, err
	}
	if err := c.Admit(r, a); err != nil {
		return nil, err
	}
	o, err := c.gate.config.Objects.Put(c.changeContext(r.Bucket), r)
	return o, c.missing(r.Bucket, r.Name, err)
}

// AllowNew authorizes a new object together with its tags, lock and ACL.
func (c *Caller) AllowNew(b *ais.Bucket, key string, a *ais.Attributes) error {
	return c.allowNew(Resource{Bucket: b, Key: key}, a)
}

func (c *Caller) allowNew(on Resource, a *ais.Attributes) error {
	b := on.Bucket
	c.wanted = a
	if err := cmp.Or(c.Allow(PutObject, on), checkReachable(b, on.Key), c.checkNotReturning(b, a)); err != nil {
		return err
	}
	shares, err := c.shares(b, a)
	if err != nil {
		return err
	}
	if shares && b.Cached() {
		return ais.Errorf(ais.Invalid, "bucket %q is cached, and keeps no object ACLs: use a bucket policy", b.Name)
	}
	for _, extra := range [...]struct {
		asked  bool
		action string
	}{
		{len(a.Tags) > 0, putTagging},
		{a.Retention.Mode != ais.RetentionNone, putRetention},
		{a.LegalHold != ais.LegalHoldNone, putLegalHold},
		{shares, PutObjectACL},
	} {
		if !extra.asked {
			continue
		}
		if err := c.Allow(extra.action, Resource{Bucket: b, Key: on.Key, Remote: on.Remote, New: true}); err != nil {
			return err
		}
	}
	return nil
}

// checkNotReturning refuses a copy that a ring of replications brings back. It could undo a deletion.
func (c *Caller) checkNotReturning(b *ais.Bucket, a *ais.Attributes) error {
	if b.ReplicatesTo() == "" || c.fact("aws:useragent") != replicamark.Agent || !replicamark.Of(a).Passed(b) {
		return nil
	}
	return ais.Errorf(ais.Invalid, "this copy has come from bucket %q, which still replicates: remove one destination of the ring, or send it with --resync", b.Name)
}

// shares reports whether an ACL grants access to anyone but the caller and the bucket's owner. It enforces the
// bucket's public access block.
func (c *Caller) shares(b *ais.Bucket, a *ais.Attributes) (bool, error) {
	if len(a.ACL) == 0 {
		return false, nil
	}
	acl, err := access.ParseACL(string(a.ACL))
	if err != nil {
		return false, err
	}
	rules, err := c.gate.config.Judge.Rules(b)
	if err != nil {
		return false, err
	}
	if rules.Block.BlockPublicAcls && acl.Public() && !c.vouched {
		return false, denied()
	}
	if acl.IsForAuto() { // the caller does not own the object, so a grant to the caller shares it too
		return slices.ContainsFunc(acl, func(g access.Grant) bool { return g.To != access.BucketOwner }), nil
	}
	owner, u := c.gate.bucketOwner(b), c.identity.User
	return slices.ContainsFunc(acl, func(g access.Grant) bool { return g.To != owner && (u == nil || g.To != u.ID) }), nil
}

// allowCompare authorizes a precondition whose outcome discloses an object's ETag, size or time.
func (c *Caller) allowCompare(on Resource, k *ais.Condition) error {
	if len(k.IfMatch)+len(k.IfNoneMatch) == 0 && k.IfSize == nil && k.IfModifiedTime|k.IfModifiedSince|k.IfUnmodifiedSince == 0 {
		return nil
	}
	return c.Allow(GetObject, on)
}

// Admit applies the bucket's rules to a write that is already authorized. See Put for a.
func (c *Caller) Admit(r *ais.PutRequest, a *ais.Attributes) error {
	r.Declared = a
	unencrypted := r.Unencrypted
	r.Unencrypted = false // until the bucket's rules are known
	if err := checkReachable(r.Bucket, r.Name); err != nil {
		return err
	}
	if err := c.inherit(r.Bucket, a); err != nil || len(a.Encryption) > 0 || r.Bucket.Cached() { // a cache encrypts its copies itself
		return err
	}
	body, finish, err := c.gate.config.Encrypt(c.ctx, r.Bucket, r.Body)
	if err != nil {
		return err
	}
	if body == r.Body {
		r.Unencrypted = unencrypted
		return nil
	}
	seal := r.Seal
	r.Reuse = nil // the stored bytes are not encrypted
	r.Body, r.Seal = body, func() (ais.Attributes, error) {
		sealed, err := seal()
		finish(&sealed)
		return sealed, err
	}
	return nil
}

// inherit sets the default retention and the owner, which is the caller unless a names one.
func (c *Caller) inherit(b *ais.Bucket, a *ais.Attributes) error {
	if lock, on := b.ObjectLock(); on && a.Retention.Mode == ais.RetentionNone {
		a.Retention = lock.Retention(c.now)
	}
	rules, err := c.gate.config.Judge.Rules(b)
	if err != nil {
		return err
	}
	if a.Owner == "" && c.identity.User != nil {
		a.Owner = c.identity.User.ID
	}
	if !rules.Ownership.ACLs() || a.Owner == c.gate.bucketOwner(b) {
		a.Owner = ""
	}
	return nil
}

// SetTags replaces the tags of a version. ifMatch is the validator of the tags that it must have, or "".
func (c *Caller) SetTags(on Resource, tags []ais.Pair, ifMatch string) (*ais.Object, error) {
	return c.amend(putTagging, on, &ais.Attributes{Tags: tags}, retag(tags, ifMatch))
}

// DeleteTags removes the tags of a version. ifMatch is as for SetTags.
func (c *Caller) DeleteTags(on Resource, ifMatch string) (*ais.Object, error) {
	return c.amend("s3:DeleteObjectTagging", on, nil, retag(nil, ifMatch))
}

func retag(tags []ais.Pair, ifMatch string) func(*ais.Attributes) error {
	return func(a *ais.Attributes) error {
		if err := validator.Check(ifMatch, validator.Of(a.Tags), "the tag set"); err != nil {
			return err
		}
		a.Tags = tags
		return nil
	}
}

// SetLegalHold places or lifts a legal hold.
func (c *Caller) SetLegalHold(on Resource, hold ais.LegalHold) (*ais.Object, error) {
	return c.amend(putLegalHold, on, &ais.Attributes{LegalHold: hold}, func(a *ais.Attributes) error { a.LegalHold = hold; return nil })
}

// SetRetention changes a retention. With bypass and the permission for it, a governance retention may be shortened.
func (c *Caller) SetRetention(on Resource, to ais.Retention, bypass bool) (*ais.Object, error) {
	bypass = bypass && c.mayBypass(on)
	return c.amend(putRetention, on, &ais.Attributes{Retention: to}, func(a *ais.Attributes) error {
		err := a.Retention.CheckChange(to, c.now.Unix(), bypass)
		a.Retention = to
		return err
	})
}

func (c *Caller) mayBypass(on Resource) bool {
	_, locks := on.Bucket.ObjectLock()
	return locks && c.Allow("s3:BypassGovernanceRetention", on) == nil
}

// SetACL replaces the ACL of a version whose recorded owner is still owner.
func (c *Caller) SetACL(on Resource, owner string, acl access.ACL) (*ais.Object, error) {
	wanted := &ais.Attributes{ACL: append([]byte(nil), acl.String()...)}
	if _, err := c.shares(on.Bucket, wanted); err != nil {
		return nil, err
	}
	return c.amend(PutObjectACL, on, wanted, func(a *ais.Attributes) error {
		if a.Owner != owner {
			return ais.Errorf(ais.Precondition, "another user has replaced the object")
		}
		a.ACL = wanted.ACL
		return nil
	})
}

func (c *Caller) amend(action string, on Resource, wanted *ais.Attributes, change func(*ais.Attributes) error) (*ais.Object, error) {
	c.wanted = wanted
	if err := c.Allow(action, on); err != nil {
		return nil, err
	}
	o, err := c.gate.config.Amend(c.ctx, &ais.AmendRequest{Bucket: on.Bucket, Name: on.Key, Version: on.Version,
		Change: func(o *ais.Object) (ais.Attributes, error) {
			a, err := o.Attributes, c.confirm(action, on, o)
			if err == nil {
				err = change(&a)
			}
			return a, err
		}})
	return o, c.missing(on.Bucket, on.Key, err)
}
