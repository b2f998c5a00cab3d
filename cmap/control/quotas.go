package control

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

// Quota returns the limits on the sum of the buckets that the user owns.
func (u *User) Quota() ais.Quota { return ais.Quota{Bytes: u.QuotaBytes, Objects: u.QuotaObjects} }

func (u *User) checkQuota() error {
	switch {
	case u.QuotaBytes < 0 || u.QuotaObjects < 0:
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "user %q: a quota must be positive, or 0 for none", u.Name)
	case u.Name == access.RootName && u.Quota() != (ais.Quota{}):
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "root takes no quota")
	}
	return nil
}

// LimitedOwner returns the owner of a bucket if that user has a quota, or else nil.
func (v *View) LimitedOwner(b *ais.Bucket) *User {
	if u := v.limited[b.Owner]; u != nil || len(v.providers) == 0 {
		return u
	}
	if u, ok := ExternalUser(v, b.Owner); ok && u.ID == b.Owner && u.Quota() != (ais.Quota{}) {
		return u
	}
	return nil
}

// BucketsOf returns the buckets that a user owns, in name order.
func BucketsOf(v *View, u *User) []*ais.Bucket {
	return without(v.Buckets(), func(b *ais.Bucket) bool { return b.Owner != u.ID })
}

// setUsers also indexes the users that have a quota, because every write looks for its bucket's owner among them.
func setUsers(v *View, users []*User) {
	v.users, v.limited = users, nil
	for _, u := range users {
		if u.Quota() == (ais.Quota{}) {
			continue
		}
		if v.limited == nil {
			v.limited = map[string]*User{}
		}
		v.limited[u.ID] = u
	}
}

// DefaultQuota returns the quota of a new bucket.
func (c *Config) DefaultQuota() ais.Quota {
	return ais.Quota{Bytes: c.Get(BucketQuotaBytes).number, Objects: c.Get(BucketQuotaObjects).number}
}
