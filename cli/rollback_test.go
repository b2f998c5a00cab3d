package cli

import (
	"testing"
	"time"
)

func TestParsePast(t *testing.T) {
	now := time.Date(2026, 3, 2, 12, 0, 0, 0, time.FixedZone("", 3600))
	for text, want := range map[string]string{
		"2h": "2026-03-02T09:00:00Z", "1d ago": "2026-03-01T11:00:00Z", "2026-03-01": "2026-02-28T23:00:00Z",
		"2026-03-01 14:00": "2026-03-01T13:00:00Z", "2026-03-01T14:00:05": "2026-03-01T13:00:05Z",
		"2026-03-01T14:00:05.25Z": "2026-03-01T14:00:05.25Z", "2026-03-01 14:00:00-02:00": "2026-03-01T16:00:00Z",
		"2": "", "0s": "", "-2h": "", "yesterday": "", "01/03/2026": "", "2026-02-30": "",
	} {
		got, err := parsePast(text, now)
		if (err != nil) != (want == "") || err == nil && got.UTC().Format(time.RFC3339Nano) != want {
			t.Errorf("%q: got %v, %v; want %q", text, got, err, want)
		}
	}
}
