package restapi

import (
	"strings"
	"testing"
)

func TestStatusNamesSlowAndPausedDisks(t *testing.T) {
	for want, m := range map[string]Mountpath{
		"it is slow":                    {State: StateEnabled, Slow: true},
		"it returns by itself":          {State: StateLost, Paused: true},
		"index, 42 % done (bad sector)": {State: StateLost, Paused: true, Reopening: &Reopening{Phase: ReopeningRebuilding, Percent: 42, Reason: "bad sector"}},
	} {
		if got := m.note(); !strings.Contains(got, want) {
			t.Errorf("%+v: got %q, want %q in it", m, got, want)
		}
	}
}
