package extract

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/mountpath/volume"
)

// doubts decides, as a server does, of which keys below a prefix the disks may lack the newest record. An index that is
// rebuilt lacks a damaged or missing record, so it shows what the key held before, or nothing.
type doubts struct {
	sources  *offline.Sources
	bucket   bucket
	doubters []*offline.Disk // that have keys in doubt
	unseen   map[string]bool // the keys that damaged records name, until their result is reported
}

func findDoubts(ctx context.Context, sources *offline.Sources, b bucket, prefix string) *doubts {
	d := &doubts{sources: sources, bucket: b, unseen: map[string]bool{}}
	for _, disk := range sources.Disks {
		_ = disk.Read(ctx, func(st *volume.Store) error { // Sources.Gaps names a disk that fails
			if st.Doubts().Count() > 0 {
				d.doubters = append(d.doubters, disk)
			}
			for _, key := range st.Doubts().Names(b.id) {
				if strings.HasPrefix(key, prefix) {
					d.unseen[key] = true
				}
			}
			return nil
		})
	}
	return d
}

// judge returns the objects of a key. Unless some disk vouches for its rows, they are in doubt, and none is current.
func (d *doubts) judge(ctx context.Context, key string, rows []row, objects []Object) []Object {
	certain := slices.ContainsFunc(rows, func(r row) bool { return d.vouches(ctx, r.disk, key) })
	if certain || len(objects) > 0 {
		delete(d.unseen, key)
	}
	if certain {
		return objects
	}
	for i := range objects {
		objects[i].Current = false
		objects[i].InDoubt = true
	}
	return objects
}

// vouches reports whether a disk that has a key cannot have missed a later write of it.
func (d *doubts) vouches(ctx context.Context, disk *offline.Disk, key string) (certain bool) {
	if !d.sources.InService(disk) {
		return false
	}
	if !slices.Contains(d.doubters, disk) {
		return true
	}
	err := disk.Read(ctx, func(st *volume.Store) (err error) {
		of := st.Doubts()
		if d.sources.View == nil { // without the seed, the slot of a key is not known
			of = of.InAnySlot()
		}
		certain = !of.Key(d.bucket.id, key)
		if !certain {
			_, certain, err = of.SparesVersion(d.bucket.id, key, nil)
		}
		return err
	})
	return certain && err == nil
}

// lost returns the results for the keys of which only a damaged record is left.
func (d *doubts) lost() (all []Result) {
	err := ais.Errorf(ais.Corrupt, "its newest record is damaged")
	for _, key := range slices.Sorted(maps.Keys(d.unseen)) {
		all = append(all, Result{Object: Object{Bucket: d.bucket.name, Key: key, Current: true}, Err: err})
	}
	return all
}
