package target

import (
	"context"

	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

type itemKey = diskset.ItemKey

// readRecords reads the records of an item held here; none if something newer has taken its place. With references set,
// of one that is packed it gives the place.
func readRecords(ctx context.Context, mounts []*mount, it *volume.Item, references bool) (from *volume.Store, records []replica.Record, err error) {
	for _, m := range mounts {
		st, e := m.Serving()
		if e != nil {
			err = leastFinal(err, e)
			continue
		}
		rs, e := st.ReadItem(ctx, *it, references)
		if e != nil {
			err = leastFinal(err, e)
			continue
		}
		if len(rs) > 0 {
			for _, r := range rs {
				records = append(records, r)
			}
			return st, records, nil
		}
	}
	return nil, nil, err
}

// newestOf merges what the local copies of a name, or of a slot, hold.
func newestOf(lists ...[]volume.Item) map[itemKey]*volume.Item {
	out := map[itemKey]*volume.Item{}
	for _, l := range lists {
		for i := range l {
			k := neighbor.KeyOf(&l[i])
			if old, ok := out[k]; !ok || old.Modified.Less(l[i].Modified) {
				out[k] = &l[i]
			}
		}
	}
	return out
}

// leastFinal combines the errors of the disks that were asked for a record; earlier may be nil. The node lacks the
// record only if all of them do.
func leastFinal(earlier, later error) error {
	if earlier != nil && !lacking(earlier) {
		return earlier
	}
	return later
}
