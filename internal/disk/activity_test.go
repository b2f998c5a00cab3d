package disk

import (
	"testing"
	"time"
)

func TestParseActivity(t *testing.T) {
	for text, want := range map[string]Activity{
		"     100 7 2048 900   20 3 4096 800   5 1500 1700 0 0 0 0 9 40\n": {Requests: 120, Bytes: 3 << 20, Busy: 1500 * time.Millisecond, Pending: 5},

		"1 0 0 0 0 0 0 0 0 90 90 3 0 64 80 0 0\n": {Requests: 1, Busy: 90 * time.Millisecond, Discards: 3, Discarding: 80 * time.Millisecond},
		"1 0 0 0 0 0 0 0 0 90 90\n":               {Requests: 1, Busy: 90 * time.Millisecond},

		"100 7 2048 900\n": {},
		"":                 {},
	} {
		if got := parseActivity(text); got != want {
			t.Errorf("%q: got %+v, want %+v", text, got, want)
		}
	}
}
