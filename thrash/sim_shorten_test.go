//go:build simulation

package thrash

import (
	"context"
	"slices"
	"testing"
)

const (
	replayTries    = 20 // within which a printed schedule has failed again
	shortenSeconds = 600
)

// shorten removes ever smaller runs of steps while the schedule still fails, until search ends. Since a scenario does not replay
// exactly, it returns the shortest one that then fails once more within replayTries, or else reports false.
func shorten(search context.Context, s schedule, fails func(schedule) bool) (_ schedule, confirmed bool) {
	plays := 0
	failsWithin := func(s schedule, tries int) bool {
		for range tries {
			plays++
			if fails(s) {
				return true
			}
		}
		return false
	}
	if !failsWithin(s, replayTries) {
		return s, false
	}
	tries := min(plays+1, 5) // a rare failure needs more
	found := []schedule{s}
	for size := len(s.steps) / 2; size > 0; size /= 2 {
		for end := len(s.steps); end > 0 && search.Err() == nil; end -= size {
			shorter := schedule{s.shape, slices.Concat(s.steps[:max(end-size, 0)], s.steps[end:])}
			if failsWithin(shorter, tries) {
				s = shorter
				found = append(found, s)
			}
		}
	}
	for _, s := range slices.Backward(found[1:]) {
		if failsWithin(s, replayTries) {
			return s, true
		}
	}
	return found[0], true
}

func TestSimulationShortensAFailure(t *testing.T) {
	long := drawSchedule(1)
	needed := []action{long.steps[7], long.steps[40]}
	plays := 0
	short, confirmed := shorten(t.Context(), long, func(s schedule) bool {
		plays++
		return plays%2 == 0 && slices.Contains(s.steps, needed[0]) && slices.Contains(s.steps, needed[1])
	})
	read, err := parseSchedule(short.String())
	if err != nil || !confirmed || read.shape != long.shape || !slices.Equal(read.steps, needed) {
		t.Errorf("got %v, confirmed %t, error %v; want the steps %v", read, confirmed, err, needed)
	}
}
