package gate

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/ais/ais"
)

// replicateObject lets a key write with the version ids, times and owners that it chooses. Each change also needs the
// permission that a client would need for it.
const replicateObject = "s3:ReplicateObject"

// Arrivals is a caller that brings the versions of another site.
type Arrivals struct{ *Caller }

// root reports whether the caller could remove any policy of a bucket.
func (c Arrivals) root() bool {
	u := c.identity.User
	return u != nil && u.Root && u.Limit.Policy == nil && c.identity.Session == nil
}

// Vouch exempts the rest of the request from the bucket's policy and public access block, if the caller is root.
func (c Arrivals) Vouch() { c.vouched = c.root() }

// AllowStatus authorizes reading the state of a bucket's pairing.
func (c Arrivals) AllowStatus(b *ais.Bucket) error {
	if c.root() {
		return nil
	}
	return c.Allow(ListBucket, Resource{Bucket: b})
}

// AllowReceipt authorizes reading and renewing a receipt, for a key that may replicate in either mode.
func (c Arrivals) AllowReceipt(b *ais.Bucket) error {
	if err := c.AllowStatus(b); err != nil || c.AllowSender(b, "*") == nil {
		return err
	}
	return c.Allow(PutObject, Resource{Bucket: b, Key: "*"})
}

// AllowSender refuses a caller that AllowKey would refuse even after Vouch.
func (c Arrivals) AllowSender(b *ais.Bucket, key string) error {
	if c.root() {
		return nil
	}
	return c.AllowKey(b, key)
}

// AllowKey authorizes offering the versions of a key.
func (c Arrivals) AllowKey(b *ais.Bucket, key string) error {
	return c.Allow(replicateObject, Resource{Bucket: b, Key: key, New: true})
}

// AllowPairing authorizes pairing a bucket, and giving it the versioning and object lock of next.
func (c Arrivals) AllowPairing(b, next *ais.Bucket) error {
	if err := c.AllowKey(b, "*"); err != nil {
		return err
	}
	return c.allowAll(b, slices.DeleteFunc(changeActions(b, next), func(action string) bool { return action == ChangeBucket }))
}

// AllowVersion authorizes a new version. It removes an owner that this site does not know.
func (c Arrivals) AllowVersion(b *ais.Bucket, key string, a *ais.Attributes) error {
	if u, ok := c.gate.config.Users.User(a.Owner); !ok || u.ID != a.Owner {
		a.Owner = ""
	}
	c.arriving = a
	return c.AllowNew(b, key, a)
}

// AllowDelete authorizes a delete marker (v is nil) or the deletion of a version.
func (c Arrivals) AllowDelete(b *ais.Bucket, key string, v *ais.VersionID) error {
	if b.Versioning == ais.VersioningOff {
		v = nil
	}
	on := Resource{Bucket: b, Key: key, Version: v}
	return cmp.Or(c.Allow(DeleteObject, on), checkMarkerReachable(on))
}

// MayBypass reports whether the caller may pass a governance retention.
func (c Arrivals) MayBypass(b *ais.Bucket, key string, v ais.VersionID) bool {
	return c.mayBypass(Resource{Bucket: b, Key: key, Version: &v})
}

// AllowChange authorizes giving a version other attributes.
func (c Arrivals) AllowChange(b *ais.Bucket, o *ais.Object, next *ais.Attributes) error {
	on, old := Resource{Bucket: b, Key: o.Name}, &o.Attributes
	if b.Versioning != ais.VersioningOff {
		on.Version = &o.Version
	}
	c.wanted = next
	otherACL := !bytes.Equal(old.ACL, next.ACL)
	if _, err := c.shares(b, next); err != nil && otherACL {
		return err
	}
	for action, changed := range map[string]bool{putTagging: !slices.Equal(old.Tags, next.Tags), putRetention: old.Retention != next.Retention,
		putLegalHold: old.LegalHold != next.LegalHold, PutObjectACL: otherACL} {
		if !changed {
			continue
		}
		if err := c.confirm(action, on, o); err != nil {
			return err
		}
	}
	return old.Retention.CheckChange(next.Retention, c.now.Unix(), c.mayBypass(on))
}
