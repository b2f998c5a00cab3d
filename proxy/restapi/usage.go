package restapi

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/target/tolerance"
)

// Meter measures buckets.
type Meter interface {
	// Usage returns the usage of buckets, in their order.
	Usage(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
}

func (h *Handler) getUsage(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	b, err := measuredBucket(h.gate, r)
	if err != nil {
		return err
	}
	if err := askedOf(r).caller.AllowDescribe(b); err != nil {
		return err
	}
	if h.config.Meter == nil {
		return ais.Errorf(ais.Unavailable, "this node does not measure bucket usage")
	}
	all, err := h.config.Meter.Usage(r.Context(), []*ais.Bucket{b})
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, showUsage(h.config.State.View(), b, all[0]))
}

// measuredBucket finds the bucket in the path. It refuses a snapshot, which would get the figures of its source.
func measuredBucket(g *gate.Gate, r *http.Request) (*ais.Bucket, error) {
	b, err := g.Readable(chi.URLParam(r, "bucket"))
	if err == nil && b.At != nil {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounSnapshot, "usage is counted per bucket, not per snapshot: run 'ais bucket snapshots %s --size'", b.Name)
	}
	return b, err
}

func showUsage(view *control.View, b *ais.Bucket, u ais.BucketUsage) *api.Usage {
	q := b.Quota()
	return &api.Usage{Bucket: b.Name, Objects: u.Objects, Versions: u.Versions, DeleteMarkers: u.DeleteMarkers, Bytes: u.Bytes,
		UploadBytes: u.UploadBytes, ReleasedBytes: u.ReleasedBytes, SavedBytes: u.SavedBytes, Approximate: u.Approximate, QuotaBytes: q.Bytes, QuotaObjects: q.Objects,
		OverQuota: quotaReached(view, q, []*ais.Bucket{b}, u.Usage), Retains: b.Retains()}
}

func quotaReached(view *control.View, q ais.Quota, buckets []*ais.Bucket, u ais.Usage) bool {
	if !q.Reached(u) {
		return false
	}
	u.Bytes -= control.QuotaExempt(view, q, buckets, u, time.Now())
	return q.Reached(u)
}

// usagesMax is how long a response that is not mainly about usage waits for it.
const usagesMax = 3 * time.Second

// usages returns the usage of buckets by name, or nothing if it cannot be had in time.
func (h *Handler) usages(ctx context.Context, buckets []*ais.Bucket) map[string]*api.Usage {
	if h.config.Meter == nil || len(buckets) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, usagesMax)
	defer cancel()
	all, err := h.config.Meter.Usage(ctx, buckets)
	if err != nil {
		return nil
	}
	shown := make(map[string]*api.Usage, len(buckets))
	for i, b := range buckets {
		shown[b.Name] = showUsage(h.config.State.View(), b, all[i])
	}
	return shown
}

// figures asks the targets for the tolerance of all buckets and the usage of some, at the same time.
func (h *Handler) figures(ctx context.Context, buckets []*ais.Bucket) (tolerances map[ais.BucketID]tolerance.Bucket, usages map[string]*api.Usage) {
	var asking sync.WaitGroup
	asking.Go(func() { usages = h.usages(ctx, buckets) })
	tolerances = h.recentTolerances(ctx)
	asking.Wait()
	return tolerances, usages
}

// quotaNotes names the buckets and users that are at or above a quota.
func (h *Handler) quotaNotes(ctx context.Context, view *control.View) (notes []string) {
	limited := slices.DeleteFunc(slices.Clone(view.Buckets()), func(b *ais.Bucket) bool { return b.Quota() == ais.Quota{} && view.LimitedOwner(b) == nil })
	usages := h.usages(ctx, limited)
	for _, b := range limited {
		u := usages[b.Name]
		if u == nil || !u.OverQuota {
			continue
		}
		used := fmt.Sprintf("%d of %d bytes", u.Bytes+u.UploadBytes, u.QuotaBytes)
		if u.QuotaObjects > 0 && u.Objects >= u.QuotaObjects {
			used = fmt.Sprintf("%d of %d objects", u.Objects, u.QuotaObjects)
		}
		notes = append(notes, fmt.Sprintf("bucket %s is over quota, with %s: writes that add to it are refused; see 'ais du %s'", b.Name, used, b.Name))
	}
	seen := map[string]bool{}
	for _, b := range limited {
		user := view.LimitedOwner(b)
		if user == nil || seen[user.ID] {
			continue
		}
		seen[user.ID] = true
		if u := sumUsage(view, user, control.BucketsOf(view, user), usages); u != nil && u.OverQuota {
			notes = append(notes, fmt.Sprintf("user %s is over quota: writes that add to its buckets are refused; see 'ais user show %s'", user.Name, user.Name))
		}
	}
	return bounded(notes)
}

// userUsage returns nil for a user without a quota, or if the usage cannot be had in time.
func (h *Handler) userUsage(ctx context.Context, u *control.User) *api.UserUsage {
	if u.Quota() == (ais.Quota{}) {
		return nil
	}
	owned := control.BucketsOf(h.config.State.View(), u)
	return sumUsage(h.config.State.View(), u, owned, h.usages(ctx, owned))
}

func sumUsage(view *control.View, user *control.User, owned []*ais.Bucket, usages map[string]*api.Usage) *api.UserUsage {
	total, measured := totalUsage(owned, usages)
	if !measured {
		return nil
	}
	return &api.UserUsage{Bytes: total.Bytes + total.UploadBytes, Objects: total.Objects, OverQuota: quotaReached(view, user.Quota(), owned, total),
		Approximate: slices.ContainsFunc(owned, func(b *ais.Bucket) bool { return usages[b.Name].Approximate })}
}

// totalUsage adds up what quotas count of some buckets, if all were measured.
func totalUsage(buckets []*ais.Bucket, usages map[string]*api.Usage) (total ais.Usage, measured bool) {
	for _, b := range buckets {
		u := usages[b.Name]
		if u == nil {
			return total, false
		}
		total.Add(ais.Usage{Objects: u.Objects, Versions: u.Versions, Bytes: u.Bytes, UploadBytes: u.UploadBytes})
	}
	return total, true
}

// setQuotas applies the limits that the change names.
func setQuotas(c *api.BucketChange, b *ais.Bucket) error {
	for property, limit := range map[string]*int64{ais.PropertyQuotaBytes: c.QuotaBytes, ais.PropertyQuotaObjects: c.QuotaObjects} {
		if limit == nil {
			continue
		}
		if *limit < 0 {
			return ais.Errorf(ais.Invalid, "%s %d: want a positive limit, or 0 for none", property, *limit)
		}
		properties := map[string]string{} // others read b.Properties
		maps.Copy(properties, b.Properties)
		if delete(properties, property); *limit > 0 {
			properties[property] = strconv.FormatInt(*limit, 10)
		}
		b.Properties = properties
	}
	return nil
}
