package diskservice

import (
	"maps"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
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

func TestSlotsStayAwayWhileTheLargeObjectExists(t *testing.T) {
	heavy := heavySlots{}
	var shares mountpath.Shares
	for _, step := range []struct {
		when                string
		large, small, other int64 // the bytes of slot 7, of the other slots on its disk, and on the other disk
		crowded             bool
	}{
		{"at first", 600, 370, 370, true},
		{"once the slots have moved", 600, 160, 580, true},
		{"when nothing changes", 600, 160, 580, true},
		{"after the delete", 0, 160, 580, false},
	} {
		all := map[string]slotSpace{
			"a": {usable: 1000, reserve: 100, room: 1000, live: float64(step.large + step.small)},
			"b": {usable: 1000, reserve: 100, room: 1000, live: float64(step.other)},
		}
		_, err := heavy.setApart(all, func(filesystem string) (map[ais.Slot]int64, error) {
			if filesystem != "a" {
				return nil, nil
			}
			return map[ais.Slot]int64{7: step.large}, nil
		})
		shares = planShares(all, shares.Percent)
		if _, crowded := shares.Percent["a"]; err != nil || crowded != step.crowded {
			t.Errorf("%s: got the shares %v and %v", step.when, shares, err)
		}
	}
}

func TestHeavySlotOutlastsAHigherLimit(t *testing.T) {
	got := weighSlots(map[ais.Slot]int64{1: 90, 2: 90, 3: 40}, 100, []ais.Slot{1, 3})
	if !slices.Equal(got.slots, []ais.Slot{1}) {
		t.Errorf("got the heavy slots %v, want only the first", got.slots)
	}
}
