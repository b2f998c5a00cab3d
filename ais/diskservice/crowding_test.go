package diskservice

import (
	"testing"
	"time"

	"github.com/ais/ais/mountpath"
)

func TestSharesOfACrowdedDisk(t *testing.T) {
	percent := func(p int) map[string]int { return map[string]int{"a": p} }
	for name, c := range map[string]struct {
		room, live, otherLive float64
		foreign               bool
		before, want          map[string]int
		unknown               bool
	}{
		"its part fits":            {room: 50, live: 30, otherLive: 30, foreign: true},
		"clients have filled it":   {room: 100, live: 100, otherLive: 30},
		"another program has":      {room: 25, live: 30, otherLive: 30, foreign: true, want: percent(20)},
		"a restart after the move": {room: 25, live: 10, otherLive: 50, foreign: true, want: percent(20)},
		"a little more room":       {room: 39, live: 10, otherLive: 50, foreign: true, before: percent(20), want: percent(20)},
		"much more room":           {room: 65, live: 10, otherLive: 50, foreign: true, before: percent(20), want: percent(60)},
		"the files are gone":       {room: 100, live: 10, otherLive: 50, before: percent(20)},
		"no room on the other":     {live: 60, otherLive: 60, foreign: true, unknown: true},
	} {
		got := planShares(map[string]slotSpace{
			"a": {usable: 100, reserve: 10, room: c.room, live: c.live, foreign: c.foreign},
			"b": {usable: 100, reserve: 10, room: 100, live: c.otherLive},
		}, c.before)
		if want := (mountpath.Shares{Percent: c.want, Unknown: c.unknown}); !got.Equal(want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestSlotsStayOnlyWhileNoDiskIsCrowded(t *testing.T) {
	for name, c := range map[string]struct {
		foreign bool
		percent map[string]int
		want    bool
	}{
		"clients have filled a disk":     {want: true},
		"another program has":            {foreign: true},
		"its slots have yet to get back": {percent: map[string]int{"a": 20}},
	} {
		all := map[string]slotSpace{"a": {foreign: c.foreign}, "b": {}}
		if got := isUncrowded(all, mountpath.Shares{Percent: c.percent}); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestReliefStallsOnlyWhileClientsWaitAndNothingMoves(t *testing.T) {
	var relief stall
	now := time.Unix(1, 0)
	for i, c := range []struct {
		progress   int64
		wait, want bool
	}{{0, true, false}, {1, true, false}, {1, true, true}, {1, false, false}} {
		now = now.Add(stalledMax)
		if got := relief.step(now, c.wait, false, c.progress); got != c.want {
			t.Errorf("step %d: got %v, want %v", i, got, c.want)
		}
	}
}

func TestReadsDoNotWaitForALongResilver(t *testing.T) {
	var relief stall
	now := time.Unix(1, 0)
	for i, c := range []struct{ unserved, want bool }{{true, false}, {true, true}, {false, false}} {
		now = now.Add(stalledMax)
		if got := relief.step(now, true, c.unserved, int64(i)); got != c.want {
			t.Errorf("step %d: got %v, want %v", i, got, c.want)
		}
	}
}
