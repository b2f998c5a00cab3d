package restorecheck

import (
	"slices"
	"strconv"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

func TestALossOnAnyDiskOfAReplicaIsNoticed(t *testing.T) {
	runRig(t, func(r *rig) {
		before := r.a.now()
		r.put("lost")
		returned := r.a.split()
		newest := r.stamp(volume.ItemEntry, "newest")
		r.store(newest, r.a)
		r.commit(newest, r.b)
		r.b.split()
		r.a.crash()
		r.a.start()
		r.wantNoticed()

		r.a.crash()
		returned.restore(before)
		r.a.start()
		r.wantNoticed(r.a)
	})
}

func TestPagesOfSeveralStoresListEachRecordOnce(t *testing.T) {
	runRig(t, func(r *rig) {
		x := &machine{r: r}
		y := &machine{r: r}
		var want []volume.Item
		for i, on := range [][]*machine{{x}, {x}, {x, y}, {y}, {x}, {y}, {y}} {
			want = append(want, r.stamp(volume.ItemEntry, strconv.Itoa(i)))
			r.store(want[i], on...)
		}
		for limit := 1; limit <= len(want); limit++ {
			got, more, err := storeSet{x, y}.log(slotKey{0, 2}, ais.Stamp{}, limit)
			if err != nil || more != (limit < len(want)) || !slices.Equal(got, recordsOf(want[:limit])) {
				r.t.Errorf("limit %d: records %v, more %v, error %v", limit, got, more, err)
			}
		}
	})
}
