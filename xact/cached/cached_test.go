package cached

import (
	"strconv"
	"testing"

	"github.com/ais/ais/cmap/control"
)

func TestExcessTakesTheLowestRanks(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		samples []sample
		until   int64
	}{
		{[]sample{{2, 50}, {1, 50}}, 0},
		{[]sample{{3, 50}, {1, 5}, {2, 50}}, 2},
		{[]sample{{3, 40}, {1, 20}, {2, 50}}, 1},
		{[]sample{{2, 95}, {1, 20}}, 1},
		{[]sample{{2, 101}, {1, 20}}, 2},
	} {
		if got := excess(c.samples, 100, 90); got != c.until {
			t.Errorf("%v: got %d, want %d", c.samples, got, c.until)
		}
	}
}

func TestSamplerEstimatesALargeBucket(t *testing.T) {
	t.Parallel()
	const keys = 200_000
	var s sampler
	var all, older, estimate int64
	for i := range keys { // a key is as old as its last digit, and the old ones are large
		size := int64(1 + 1000*(9-i%10))
		if all += size; i%10 < 3 {
			older += size
		}
		s.add(pick{strconv.Itoa(i), size})
	}
	for _, p := range s.picks {
		if p.key[len(p.key)-1] < '3' {
			estimate += p.bytes
		}
	}
	if got := total(s.picks, func(p pick) int64 { return p.bytes }); got != all || len(s.picks) > samplesMax || max(estimate-older, older-estimate) > all/10 {
		t.Errorf("%d samples of %d bytes estimate %d; want %d and about %d", len(s.picks), got, estimate, all, older)
	}
}

func TestShortage(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		disk Space
		want int64
	}{
		"room":                  {Space{Total: 2000, Free: 300, Reserve: 200, Live: 1700}, 0},
		"near the reserve":      {Space{Total: 2000, Free: 290, Reserve: 200, Live: 1710}, 60},
		"vacuum will make room": {Space{Total: 2000, Free: 200, Reserve: 200, Live: 1650, Dead: 150}, 0},
		"mostly other files":    {Space{Total: 2000, Free: 250, Reserve: 200, Live: 40}, 0},
		"full of other files":   {Space{Total: 2000, Reserve: 200, Live: 40}, 40},
	} {
		if got := shortage([]Space{c.disk}); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestNamesShareAValidPrefix(t *testing.T) {
	t.Parallel()
	s, err := selectionOf(&control.Xaction{Parameters: map[string]string{ParameterNames: "d/é\nd/è\nd/é\n"}})
	if err != nil || s.prefix != "d/" || s.count() != 2 || !s.has("d/è") || s.has("d/e") {
		t.Errorf("got %+v, %v", s, err)
	}
}
