package extract

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// bucket is one whose objects are wanted.
type bucket struct {
	id     ais.BucketID
	name   string // and that of its folder
	copies int
}

// nameByID stands in for the name of a bucket. No bucket can have it.
func nameByID(id ais.BucketID) string { return "bucket_" + strconv.FormatUint(uint64(id), 10) }

// storedBuckets opens the stores, and returns the buckets that they or the control state have.
func storedBuckets(ctx context.Context, sources *offline.Sources) []ais.BucketID {
	onDisks := flow.Map(len(sources.Disks), len(sources.Disks), func(i int) (ids []ais.BucketID) {
		_ = sources.Disks[i].Read(ctx, func(st *volume.Store) (err error) { // Sources.Gaps names a disk that fails
			ids, err = st.Buckets()
			return err
		})
		return ids
	})
	all := map[ais.BucketID]bool{}
	for _, id := range slices.Concat(onDisks...) {
		all[id] = true
	}
	if sources.View != nil {
		for _, b := range sources.View.Buckets() {
			all[b.ID] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// selectBuckets returns the wanted buckets, and reports those that are left out.
func (x *extraction) selectBuckets(ctx context.Context) (all []bucket, err error) {
	view := x.sources.View
	if view == nil {
		view = control.NewView()
	}
	everything := len(x.Buckets) == 0
	absent := slices.Clone(x.Buckets)
	for _, id := range storedBuckets(ctx, x.sources) {
		b := bucket{id: id, name: nameByID(id), copies: 1}
		known, ok := view.BucketByID(id)
		if ok {
			b.copies = view.Copies(known)
		}
		if ok && !control.IsRemoved(known) {
			b.name = known.Name
		}
		names := func(wanted string) bool { return wanted == b.name || wanted == nameByID(id) }
		absent = slices.DeleteFunc(absent, names)
		switch {
		case !everything && !slices.ContainsFunc(x.Buckets, names):
		case control.IsDeviceBucket(b.name):
			x.done(Result{Object: Object{Bucket: b.name}, Err: ais.Errorf(ais.Invalid, "only a running node can read a block device")})
		case everything && ok && control.IsRestorable(known):
			x.reporter.Warn("the removed bucket " + control.FormerName(known) + " is left out; --bucket " + b.name + " selects it")
		case everything && (view.Removed(id) || ok && control.IsErased(known)):
		default:
			if ok && known.Cached() {
				x.reporter.Warn(b.name + " is a cached bucket: only its local copies are on the disks")
			}
			all = append(all, b)
		}
	}
	if len(absent) > 0 {
		err = ais.Errorf(ais.NotFound, "these disks have no bucket %q; --list shows what they have", absent[0])
	}
	return all, err
}
