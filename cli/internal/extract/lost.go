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

// lostKeys has, for each key, the disks on which its newest record may be damaged. An index that is rebuilt lacks such a
// record, so it shows what the key held before, or nothing.
type lostKeys map[string][]*offline.Disk

func (x *extraction) lostKeys(ctx context.Context, b bucket) lostKeys {
	lost := lostKeys{}
	for _, d := range x.sources.Disks {
		_ = d.Read(ctx, func(st *volume.Store) error { // Sources.Gaps names a disk that fails
			doubts := st.Doubts()
			for _, key := range doubts.Names(b.id) {
				_, spared, err := doubts.SparesVersion(b.id, key, nil)
				if err != nil {
					return err
				}
				if !spared && strings.HasPrefix(key, x.Prefix) {
					lost[key] = append(lost[key], d)
				}
			}
			return nil
		})
	}
	return lost
}

// settle forgets a key that a disk without such damage has too, and reports whether the key is still lost.
func (l lostKeys) settle(key string, rows []row) bool {
	if slices.ContainsFunc(rows, func(r row) bool { return !slices.Contains(l[key], r.disk) }) {
		delete(l, key)
		return false
	}
	return true
}

// asOldVersions returns what is wanted of the objects of a lost key. None of them is known to be current.
func asOldVersions(objects []Object, versions bool) []Object {
	if !versions {
		return nil
	}
	for i := range objects {
		objects[i].Current = false
	}
	return objects
}

func (x *extraction) reportLost(b bucket, lost lostKeys) {
	err := ais.Errorf(ais.Corrupt, "its newest record is damaged; --versions includes any older content")
	for _, key := range slices.Sorted(maps.Keys(lost)) {
		x.done(Result{Object: Object{Bucket: b.name, Key: key, Current: true}, Err: err})
	}
}
