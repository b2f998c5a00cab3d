//go:build simulation

package thrash

import (
	"context"
	"slices"
	"testing"
)

// shortenOrders is how many orders a shorter schedule gets to fail. Leaving out a step shifts all later choices.
const shortenOrders = 4

// shorten removes ever smaller runs of steps from a schedule that has failed under an order, until search ends.
// It returns the shortest one that has failed, with the order under which it did.
func shorten(search context.Context, s schedule, o order, fails func(schedule, order) bool) (schedule, order) {
	for size := len(s.steps) / 2; size > 0; size /= 2 {
		for end := len(s.steps); end > 0; end -= size {
			shorter := schedule{s.shape, slices.Concat(s.steps[:max(end-size, 0)], s.steps[end:])}
			for try := 0; try < shortenOrders && search.Err() == nil; try++ {
				if fails(shorter, o.after(try)) {
					s = shorter
					o = o.after(try)
					break
				}
			}
		}
	}
	return s, o
}

func TestSimulationShortensAFailure(t *testing.T) {
	var long schedule
	for seed := uint64(1); len(long.steps) <= 40; seed++ {
		long = drawSchedule(seed)
	}
	needed := []action{long.steps[7], long.steps[40]}
	fails := func(s schedule, o order) bool {
		return (int(o)+len(s.steps))%3 == 0 && slices.Contains(s.steps, needed[0]) && slices.Contains(s.steps, needed[1])
	}
	short, o := shorten(t.Context(), long, 3, fails)
	read, err := parseSchedule(short.String())
	if err != nil || !fails(read, o) || read.shape != long.shape || !slices.Equal(read.steps, needed) {
		t.Errorf("got %v under order %d, error %v; want the steps %v under an order that fails", read, o, err, needed)
	}
}
