package restapi_test

import (
	"net/http"
	"testing"

	"github.com/ais/ais/target/tolerance"
)

func TestCopiesMustFitTheMainPool(t *testing.T) {
	for name, c := range map[string]struct {
		pooled, full bool
		change       string
		status       int
		text         string
	}{
		"no room":          {true, true, `{"policy": "copies=2"}`, http.StatusPreconditionFailed, "in the main pool"},
		"forced":           {true, true, `{"policy": "copies=2", "force": true}`, http.StatusOK, ""},
		"the code stays":   {true, true, `{"min_copies": 2}`, http.StatusOK, ""},
		"room":             {true, false, `{"policy": "copies=2"}`, http.StatusOK, ""},
		"no capacity pool": {false, true, `{"policy": "copies=2"}`, http.StatusOK, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := startSurveyed(t, "ec=2+1", tolerance.Bucket{})
			s.fleet.pooled = c.pooled
			s.fleet.full = c.full
			s.wantReply(t, "PATCH", "/v1/buckets/photos", c.change, c.status, c.text)
		})
	}
}
