package cli

import (
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestTopFitsTheScreen(t *testing.T) {
	loads := slices.Repeat([]api.Load{{Name: "\x1b[2J"}}, topRowsMax)
	view := topView{g: &globals{units: unitsIEC}, top: &api.Top{Users: loads, Buckets: loads}}
	for height, want := range map[int]int{3: 7, 12: 11, 60: 25} {
		got := view.fit(80, height)
		if strings.Count(got, "\n") != want || strings.Contains(got, "\x1b") {
			t.Errorf("height %d: got %q, want %d harmless lines", height, got, want)
		}
	}
}
