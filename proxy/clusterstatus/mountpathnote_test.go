package clusterstatus

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestStatusNamesSlowAndPausedDisks(t *testing.T) {
	for want, m := range map[string]api.Mountpath{
		"it is slow":                    {State: api.StateEnabled, Slow: true},
		"it returns by itself":          {State: api.StateLost, Paused: true},
		"index, 42 % done (bad sector)": {State: api.StateLost, Paused: true, Reopening: &api.Reopening{Phase: api.ReopeningRebuilding, Percent: 42, Reason: "bad sector"}},
	} {
		if got := mountpathNote(&m, 1); !strings.Contains(got, want) {
			t.Errorf("%+v: got %q, want %q in it", m, got, want)
		}
	}
}
