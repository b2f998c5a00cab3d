package target

import (
	"context"
	"math/rand/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath/volume"
)

// History returns the versions, tombstones and open uploads of a key.
func (t *Target) History(ctx context.Context, b *ais.Bucket, name string) (siteorder.History, error) {
	return readMetadata(ctx, t, b, name, need{all: true}, func(o *operation, found *finding) (siteorder.History, error) {
		h, err := o.lead.History(b.ID, name)
		found.addTo(&h)
		return h, err
	})
}

// Head returns the part of History that concerns one version: its record, the newest record, and the open uploads.
func (t *Target) Head(ctx context.Context, b *ais.Bucket, name string, v ais.VersionID) (siteorder.History, error) {
	return readMetadata(ctx, t, b, name, need{anchored: true, at: v, uploads: true}, func(o *operation, found *finding) (siteorder.History, error) {
		h, err := o.lead.Head(b.ID, name, v)
		found.addTo(&h)
		return h, err
	})
}

// addTo adds the versions that get-from-neighbor has left on other nodes. f may be nil.
func (f *finding) addTo(h *siteorder.History) {
	for i := 0; f != nil && i < len(f.rows); i++ {
		if row := &f.rows[i]; row.record != nil {
			h.Set(siteorder.RecordOf(row.object))
		}
	}
}

// ordering is what order makes a stamp for.
type ordering uint8

const (
	asWrite  ordering = iota
	asExpiry          // a delete marker whose condition names the version that it covers
	asDeletion
)

// orderingOf tells an expiry by its condition, which every node passes on.
func orderingOf(e *volume.Entry, c *ais.Condition) ordering {
	if e.Marker && len(c.IfMatch) > 0 && c.IfModifiedTime != 0 {
		return asExpiry
	}
	return asWrite
}

// order returns the Created stamp for a write of a locked key, or for the deletion of its null version. It is zero
// unless the bucket is paired or has had a snapshot.
func (o *operation) order(ctx context.Context, t *Target, a *ais.Arrival, what ordering) (created ais.Stamp, err error) {
	if b := t.newest(o.bucket); a == nil && !b.Paired() {
		if what == asDeletion {
			return created, nil
		}
		return liftedStamp(t, b.Cut)
	}
	v := ais.NullVersion
	if a != nil {
		v = a.Version
	}
	o.brief = true
	check := *o // a later look of o has its own need
	check.need = needVersion(&v)
	found, err := check.lookLocked(ctx, t)
	if err != nil {
		return created, notDone(err)
	}
	h, err := o.tx.Head(v)
	switch found.addTo(&h); {
	case err != nil || a == nil && what == asDeletion:
		return h.Of(v).Rank(), err
	case a != nil:
		return a.Created, h.Admit(a)
	case what == asExpiry:
		return h.Above(t.newest(o.bucket).Versioning != ais.VersioningEnabled, rand.Uint32()), nil
	}
	return h.Next(t.opt.Latest(), rand.Uint64()), nil
}

// checkNewest evaluates ais.Condition.IfNewest. found is the result of get-from-neighbor, or nil.
func checkNewest(tx *volume.Tx, found *finding, want *ais.Newest) error {
	if want == nil {
		return nil
	}
	h, err := tx.Head(ais.NullVersion)
	found.addTo(&h)
	newest := h.Newest()
	got := ais.Newest{Absent: !newest.Exists(), Version: newest.Version, ModifiedUnix: newest.ModifiedUnix}
	if err == nil && got != *want {
		return ais.NounErrorf(ais.Precondition, ais.NounNewest, "the key has another newest version than expected")
	}
	return err
}

// checkNoncurrent evaluates ais.DeleteRequest.Noncurrent on a locked key.
func (o *operation) checkNoncurrent(ctx context.Context, t *Target, r *ais.DeleteRequest) error {
	if !r.Noncurrent || r.Version == nil {
		return nil
	}
	newest, err := o.isNewest(ctx, t, *r.Version)
	if err == nil && newest {
		return ais.NounErrorf(ais.Precondition, ais.NounNewest, "the version is the newest of its key")
	}
	return err
}

// isNewest reports whether a locked key has no version above v. It fetches no records, because an expiry asks this for
// each of the key's versions.
func (o *operation) isNewest(ctx context.Context, t *Target, v ais.VersionID) (bool, error) {
	check := *o // a later look of o must still bring small versions here
	check.brief = true
	check.bare = true
	check.need = need{}
	found, err := check.lookLocked(ctx, t)
	if err != nil {
		return false, err
	}
	if found != nil {
		return found.rows[0].item.Version == v, nil
	}
	h, err := o.tx.Head(v)
	newest := h.Newest()
	return newest.Exists() && newest.Version == v, err
}
