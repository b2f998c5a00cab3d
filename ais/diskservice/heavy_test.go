package diskservice

import (
	"maps"
	"slices"
	"testing"

	"github.com/ais/ais"
)

func TestDiskThatALargeObjectFillsGivesUpItsOtherSlots(t *testing.T) {
	even := map[ais.Slot]int64{}
	for slot := range ais.Slot(190) {
		even[slot] = 5
	}
	for name, c := range map[string]struct {
		bytes     map[ais.Slot]int64
		otherLive float64
		heavy     []ais.Slot
		want      map[string]int
		measured  int
	}{
		"one upload":         {bytes: map[ais.Slot]int64{7: 950, 8: 5, 9: 5}, otherLive: 10, heavy: []ais.Slot{7}, want: map[string]int{"a": 0}, measured: 1},
		"many small objects": {bytes: even, otherLive: 10, measured: 1},
		"all disks are full": {bytes: map[ais.Slot]int64{7: 950}, otherLive: 900},
	} {
		heavy, measured := heavySlots{}, 0
		for range 2 {
			all := map[string]slotSpace{
				"a": {usable: 1000, reserve: 100, room: 1000, live: 960},
				"b": {usable: 1000, reserve: 100, room: 1000, live: c.otherLive},
			}
			slots, err := heavy.setApart(all, func(string) (map[ais.Slot]int64, error) { measured++; return c.bytes, nil })
			got := planShares(all, nil)
			if err != nil || !slices.Equal(slots, c.heavy) || !maps.Equal(got.Percent, c.want) || measured != c.measured {
				t.Errorf("%s: got the heavy slots %v, the shares %v and %v after %d measurements", name, slots, got, err, measured)
			}
		}
	}
}
