package clusterstatus

import (
	"strings"
	"testing"
	"time"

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

func TestStatusNamesTheHoursOfAffectedBackups(t *testing.T) {
	at := func(hour, minute int) *time.Time { return new(time.Date(2026, 3, 1, hour, minute, 0, 0, time.UTC)) }
	disks := []api.Mountpath{{}, {WaitsEndedFrom: at(3, 10), WaitsEndedTo: at(4, 5)}, {WaitsEndedFrom: at(2, 50), WaitsEndedTo: at(2, 55)}}
	const want = "between 2026-03-01 02:00 UTC and 2026-03-01 05:00 UTC"
	if got := backupNotes(disks); len(got) != 1 || !strings.Contains(got[0], want) {
		t.Errorf("got %q, want one note with %q", got, want)
	}
	if got := backupNotes(disks[:1]); got != nil {
		t.Errorf("without an early end: got %q", got)
	}
}
