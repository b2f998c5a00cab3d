package localstore

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
)

// deleteOnce applies a delete unless an earlier attempt has done so. See ais.DeleteRequest.RepeatAfter.
func deleteOnce(ctx context.Context, t Target, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	if r.RepeatAfter.IsZero() || r.Version != nil && !r.Version.IsNull() { // a version id is never used again
		return t.Delete(ctx, r)
	}
	if r.Version == nil && r.Condition.IsZero() && r.Bucket.Versioning == ais.VersioningEnabled {
		history, err := t.Head(ctx, r.Bucket, r.Name, ais.NullVersion)
		if err != nil {
			return ais.DeleteResult{}, err
		}
		if m := history.Newest(); m.Kind == siteorder.Marker && !m.Version.IsNull() {
			return ais.DeleteResult{Version: m.Version, DeleteMarker: true, Existed: true, Modified: m.Modified}, nil
		}
	}
	pinned := *r
	pinned.Condition.IfNotAfter = r.RepeatAfter
	return t.Delete(ctx, &pinned)
}
