package admission

import (
	"testing"
	"time"

	"github.com/ais/ais/internal/auditlog"
)

func TestOnlyRepeatedPollsAreLeftOut(t *testing.T) {
	var p polls
	for i, c := range []struct {
		after           time.Duration
		operation, user string
		status          int
		repeats         bool
	}{
		{0, "GET /v1/cluster", "ann", 200, false},
		{time.Second, "GET /v1/cluster", "ann", 200, true},
		{time.Second, "GET /v1/cluster", "bob", 200, false},
		{time.Second, "GET /v1/cluster", "ann", 403, false},
		{time.Second, "GET /v1/buckets/{bucket}/objects", "ann", 200, false},
		{time.Second, "GET /v1/buckets/{bucket}/objects", "ann", 200, false},
		{pollPeriod, "GET /v1/cluster", "ann", 200, false},
	} {
		r := &auditlog.Record{Time: time.Unix(1, 0).Add(c.after), Operation: c.operation, Path: c.operation, User: c.user, Status: c.status}
		if got := p.repeats(r); got != c.repeats {
			t.Errorf("request %d: got %t, want %t", i, got, c.repeats)
		}
	}
}
