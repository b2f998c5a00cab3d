package local

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/siteorder"
)

// deleteOnce applies a delete unless an earlier attempt has done so. See ais.DeleteRequest.RepeatOfUnix.
func deleteOnce(ctx context.Context, t Target, r *ais.DeleteRequest) (none ais.DeleteResult, err error) {
	if r.RepeatOfUnix == 0 || r.Version != nil && !r.Version.IsNull() { // a version id is never used again
		return t.Delete(ctx, r)
	}
	pinned := *r // applies only to what Stat has seen
	switch o, err := t.Stat(ctx, r.Bucket, r.Name, r.Version); {
	case err != nil && !ais.IsKind(err, ais.NotFound):
		return none, err
	case err == nil && o.ModifiedUnix > r.RepeatOfUnix:
		return none, ais.Errorf(ais.Precondition, "the key was written after the first attempt to delete it")
	case !r.Condition.IsZero():
		return t.Delete(ctx, r)
	case err == nil && r.Version != nil:
		pinned.Condition.IfModifiedTime = o.ModifiedUnix / 1000 // IfNewest is not evaluated for one version
	case err == nil:
		pinned.Condition.IfNewest = &ais.Newest{Version: o.Version, ModifiedUnix: o.ModifiedUnix}
	case ais.NounOf(err) == ais.NounObject:
		pinned.Condition.IfNewest = &ais.Newest{Absent: true}
	case ais.NounOf(err) != ais.NounMarker:
		pinned.Condition.IfNoneMatchAny = true
	case r.Version == nil:
		history, err := t.History(ctx, r.Bucket, r.Name)
		if err != nil {
			return none, err
		}
		if m := history.Newest(); m.Kind == siteorder.Marker && !m.Version.IsNull() {
			return ais.DeleteResult{Version: m.Version, DeleteMarker: true, Existed: true, Modified: m.Modified}, nil
		}
		pinned.Condition.IfNoneMatchAny = true // a null marker replaces the one before it
	}
	done, err := t.Delete(ctx, &pinned)
	if ais.IsKind(err, ais.Precondition) {
		return none, ais.Errorf(ais.StaleMap, "the key changed during the delete")
	}
	return done, err
}
