package cli

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestWaitConvertWithoutRunningJob(t *testing.T) {
	for converting, want := range map[bool]string{false: "no bucket is changing its policy", true: "run 'ais start convert photos'"} {
		c := &canned{t: t, replies: map[string]any{"GET /v1/xactions": api.Xactions{},
			"GET /v1/buckets?after=": api.BucketPage{Buckets: []api.Bucket{{Name: "photos", Converting: converting}}}}}
		code, got, stderr := c.run("", "wait", "convert")
		if (code != 0) != converting || !strings.Contains(got+stderr, want) {
			t.Errorf("got %d %q %q, want %q", code, got, stderr, want)
		}
	}
}
