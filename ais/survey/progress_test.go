package survey

import (
	"testing"
	"time"

	"github.com/ais/ais/target/tolerance"
)

func TestRateFollowsTheRemainingBytes(t *testing.T) {
	var p progress
	for _, step := range []struct {
		what                string
		second, bytes, rate int64
	}{
		{"one sample has no rate", 0, 1000, 0},
		{"it falls", 10, 900, 10},
		{"another disk fails", 20, 5000, 0},
		{"it falls from there", 30, 4000, 100},
		{"it has stalled", 60, 4000, 0},
		{"it has stalled for longer than the window", 1000, 4000, 0},
		{"it is done", 1010, 0, 0},
		{"the next repair starts afresh", 1020, 10, 0},
	} {
		p.note(time.Unix(step.second, 0), tolerance.Repair{Move: int(step.bytes), Bytes: step.bytes})
		if got := p.rate(); got != step.rate {
			t.Errorf("%s: got %d bytes a second, want %d", step.what, got, step.rate)
		}
	}
}
