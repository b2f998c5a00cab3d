package target

import (
	"bytes"
	"context"
	"slices"

	"github.com/ais/ais"
)

// tagged returns what a tag search shows of a key whose current version may be on another target.
func (f *finding) tagged(ctx context.Context, r *ais.ListRequest) ([]ais.ListEntry, error) {
	if r.Tags.OfArchive() {
		return f.archived(ctx, r)
	}
	entries := f.entries(r)
	if len(entries) > 0 {
		o, err := f.stat(ctx, &entries[0].Version)
		if err != nil && !ais.IsKind(err, ais.NotFound) {
			return nil, err
		}
		if err == nil && r.Tags.Matches(o.Attributes.Tags) {
			return entries, nil
		}
	}
	return nil, nil
}

// archived is tagged for a listing by archive state, which covers all versions, in descending order of their ids.
func (f *finding) archived(ctx context.Context, r *ais.ListRequest) ([]ais.ListEntry, error) {
	var shown []ais.ListEntry
	for _, e := range f.entries(&ais.ListRequest{Versions: true}) {
		if e.DeleteMarker || e.Name == r.After && (r.AfterVersion == nil || bytes.Compare(e.Version[:], r.AfterVersion[:]) >= 0) {
			continue
		}
		o, err := f.stat(ctx, &e.Version)
		if err != nil && !ais.IsKind(err, ais.NotFound) {
			return nil, err
		}
		if err == nil && r.Tags.Matches(o.Attributes.SearchTags()) {
			shown = append(shown, e)
		}
	}
	slices.SortFunc(shown, func(a, b ais.ListEntry) int { return bytes.Compare(b.Version[:], a.Version[:]) })
	return shown, nil
}

// HoldsArchived reports whether the index may have a version in an archive state, in a slot of which this target is the
// home. It asks no other target.
func (t *Target) HoldsArchived(b *ais.Bucket, state ais.ArchiveState) bool {
	h, err := t.homes(t.cluster.Load().Version())
	if err != nil {
		return false
	}
	t.disks.Pin()
	defer t.disks.Unpin()
	leads, _ := h.leads(t, t.opt.Copies(b.ID))
	for st, slots := range leads {
		page, err := st.List(&ais.ListRequest{Bucket: b, Versions: true, Tags: ais.ArchiveFilter(state), Limit: 1}, slots.Has)
		if err == nil && (len(page.Entries) > 0 || page.Truncated) {
			return true
		}
	}
	return false
}
