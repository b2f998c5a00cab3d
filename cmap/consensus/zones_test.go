package consensus

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/ais/ais"
)

// zonedSeats is seatsOf with a letter for the zone of each seat, or "-" for none. A seat with q has been quiet for a
// moment, and one with u is unproven.
func zonedSeats(text, zones string) []seat {
	seats := seatsOf(text)
	for i, word := range strings.Fields(text) {
		seats[i].zone = strings.Trim(zones[i:i+1], "-")
		seats[i].answers = !strings.Contains(word, "q")
		seats[i].proven = !strings.Contains(word, "u")
	}
	return seats
}

func TestPlanPrefersZonesWithFewVotes(t *testing.T) {
	for _, c := range []struct{ name, seats, zones, want string }{
		{"new votes", "1v 2l 3l 4l 5l 6l 7l", "aaaabbc", "+2 +5 +6 +7"},
		{"a sick voter's vote stays in its zone", "1v 2vs 3v 4l 5l 6vx", "abcaba", "+4 +5 ~6"},
		{"if it can", "1v 2vs 3v 4l", "abcb", "~2 +4"},
		{"a working voter counts for more than the spread", "1v 2vs 3v 4l", "abca", "~2 +4"},
		{"fewer votes", "1v 2v 3v 4v 5vx", "aabcc", "~2 ~5"},
		{"the next primary displaces a voter of its zone", "1v 2v 3v 4lw", "abcb", "~2 +4"},
	} {
		if got := planText(plan(zonedSeats(c.seats, c.zones), nil, 1)); got != c.want {
			t.Errorf("%s: seats %s in %s: got %q, want %q", c.name, c.seats, c.zones, got, c.want)
		}
	}
}

func TestSpreadVote(t *testing.T) {
	for _, c := range []struct{ name, seats, zones, want string }{
		{"a vote moves back", "1v 2l 3v 4v", "abca", "~4 +2"},
		{"one at a time", "1v 2v 3v 4l 5l", "aaabc", "~2 +4"},
		{"to the zone with the fewest", "1v 2v 3v 4v 5v 6l 7l", "aaaabbc", "~2 +7"},
		{"not for an equal spread", "1v 2v 3v 4l", "aabb", ""},
		{"not without zones", "1v 2v 3v 4l", "----", ""},
		{"away from nodes without a zone", "1v 2v 3v 4l", "--ab", "~2 +4"},
		{"to a node without one", "1v 2v 3v 4l", "aab-", "~2 +4"},
		{"not to a learner that has just returned", "1v 2lu 3v 4v", "abca", ""},
		{"not to a quiet one", "1v 2lq 3v 4v", "abca", ""},
		{"not to a sick one", "1v 2ls 3v 4v", "abca", ""},
		{"not to one without the log", "1v 2lf 3v 4v", "abca", ""},
		{"not to a target", "1v 2lx 3v 4v", "abca", ""},
		{"not while a voter is quiet", "1v 2l 3vq 4v", "abca", ""},
		{"not while the primary departs", "1vd 2l 3v 4v", "abca", ""},
		{"never the only vote", "1v 2l", "ab", ""},
	} {
		if got := planText(spreadVote(zonedSeats(c.seats, c.zones), 1)); got != c.want {
			t.Errorf("%s: seats %s in %s: got %q, want %q", c.name, c.seats, c.zones, got, c.want)
		}
	}
}

func TestSpreadEndsAndIsNotUndone(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seats, _ := drawSeats(t)
		for i := range seats {
			seats[i].zone = rapid.SampledFrom([]string{"", "a", "a", "b", "c"}).Draw(t, "zone")
			seats[i].answers = true
			seats[i].proven = true
			seats[i].wanted = false
		}
		seats, _ = applied(seats, nil, plan(seats, nil, 1))
		before := count(seats, working)
		for moves := 0; spreadVote(seats, 1) != nil; moves++ {
			seats, _ = applied(seats, nil, spreadVote(seats, 1))
			if undo := plan(seats, nil, 1); undo != nil || moves > len(seats) {
				t.Fatalf("after %d moves: got the plan %q, want an end", moves+1, planText(undo))
			}
		}
		if after := count(seats, working); after != before || !seats[0].votes {
			t.Fatalf("%d voters worked before and %d after; the primary votes: %t", before, after, seats[0].votes)
		}
	})
}

func TestSilenceRestartsTheProbation(t *testing.T) {
	o := &office{heard: map[ais.SeatID]ais.Instant{}, contact: map[ais.SeatID]ais.Instant{}}
	var proven []int
	for second := range 27 {
		now := ais.Instant(time.Duration(second) * time.Second)
		if second >= 12 && second < 15 {
			continue
		}
		o.noteHeard(now, 2)
		if o.proven(now, 2) {
			proven = append(proven, second)
		}
	}
	if want := []int{10, 11, 25, 26}; !slices.Equal(proven, want) {
		t.Errorf("got a proven learner in seconds %v, want %v", proven, want)
	}
}
