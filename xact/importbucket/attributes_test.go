package importbucket

import (
	"net/http"
	"testing"

	"github.com/ais/ais"
)

func TestAnUnknownLockBecomesALegalHold(t *testing.T) {
	for _, c := range []struct {
		header, value string
		want          ais.LegalHold
	}{
		{"x-amz-object-lock-event-hold", "ON", ais.LegalHoldOn},
		{"x-amz-object-lock-event-hold-duration-days", "1", ais.LegalHoldOn},
		{"x-amz-object-lock-of-the-future", "", ais.LegalHoldOn},
		{"x-amz-object-lock-event-hold", "OFF", ais.LegalHoldOff},
		{"x-amz-meta-object-lock-note", "ON", ais.LegalHoldOff},
	} {
		h := http.Header{}
		h.Set("x-amz-object-lock-mode", "COMPLIANCE")
		h.Set("x-amz-object-lock-retain-until-date", "2030-01-01T00:00:00Z")
		h.Set("x-amz-object-lock-legal-hold", "OFF")
		h.Set(c.header, c.value)
		got, err := lockIn(h)
		if err != nil || got.hold != c.want || got.retention.Mode == ais.RetentionNone {
			t.Errorf("%s: %s: got %+v, %v, want the retention and the hold %v", c.header, c.value, got, err, c.want)
		}
	}
}
