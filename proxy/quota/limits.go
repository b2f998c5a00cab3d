package quota

import (
	"context"
	"fmt"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// limit is a quota that a write must fit: that of its bucket, or that of the bucket's owner.
type limit struct {
	ais.Quota
	bucket *ais.Bucket
	owner  *control.User // nil for the quota of the bucket
}

// accountID has one field set.
type accountID struct {
	bucket ais.BucketID
	owner  string
}

func (l limit) id() accountID {
	if l.owner != nil {
		return accountID{owner: l.owner.ID}
	}
	return accountID{bucket: l.bucket.ID}
}

// limitsOf returns the quotas that apply to a bucket.
func (q *Quotas) limitsOf(b *ais.Bucket) (limits []limit) {
	if quota := b.Quota(); quota != (ais.Quota{}) {
		limits = append(limits, limit{quota, b, nil})
	}
	if owner := q.View().LimitedOwner(b); owner != nil {
		limits = append(limits, limit{owner.Quota(), b, owner})
	}
	return limits
}

// usage measures what a limit counts.
func (q *Quotas) usage(ctx context.Context, l limit) (ais.BucketUsage, error) {
	buckets := []*ais.Bucket{l.bucket}
	if l.owner != nil {
		buckets = control.BucketsOf(q.View(), l.owner)
	}
	u, err := q.Measure(ctx, buckets)
	u.Bytes -= control.QuotaExempt(q.View(), l.Quota, buckets, u.Usage, time.Now())
	return u, err
}

// reservations is the room of one write under each of its limits.
type reservations []*reservation

func (all reservations) end(stored bool) {
	for _, r := range all {
		r.end(stored)
	}
}

// admitAll is admit for each limit: all or none.
func (q *Quotas) admitAll(ctx context.Context, limits []limit, most growth, replaced func() (growth, error)) (all reservations, _ error) {
	for _, l := range limits {
		r, err := q.admit(ctx, l, most, replaced)
		if err != nil {
			all.end(false)
			return nil, err
		}
		all = append(all, r)
	}
	return all, nil
}

func (l limit) exceeded(used, g growth) error {
	subject := fmt.Sprintf("bucket %q, which", l.bucket.Name)
	if l.owner != nil {
		subject = fmt.Sprintf("user %q, the bucket's owner, who", l.owner.Name)
	}
	figures := fmt.Sprintf("has %d of %d objects", used.objects, l.Objects)
	remedy := "delete objects, or have the quota raised"
	if bytes, _ := g.exceeds(l.Quota, used); bytes {
		figures = fmt.Sprintf("uses %d of %d bytes", used.bytes, l.Bytes)
		if l.bucket.Retains() {
			remedy = "undo and snapshots keep deleted objects, so have an administrator raise the quota, shorten undo, remove a snapshot or run 'ais rm --erase'"
		}
	}
	return ais.NounErrorf(ais.Exhausted, ais.NounQuota, "the write would exceed the quota of %s %s: %s", subject, figures, remedy)
}
