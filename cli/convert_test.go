package cli

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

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

func TestShowJobSaysWhatAConversionHasLeft(t *testing.T) {
	x := api.Xaction{ID: "job", Kind: "convert", State: "running", Node: "a1", Objects: 7,
		Bytes: 100 << 20, BytesTotal: 400 << 20, Percent: 25, BytesPerSecond: 2 << 20, EstimatedEnd: new(time.Now())}
	var stderr strings.Builder
	err := printJobs(Surroundings{Stdout: io.Discard, Stderr: &stderr}, &globals{}, []api.Xaction{x})
	if want := `job: 25%, 300\S*MiB of 400\S*MiB left, about 2m31s at 2\S*MiB/s`; err != nil || !regexp.MustCompile(want).MatchString(stderr.String()) {
		t.Errorf("got %q, %v, want %s", &stderr, err, want)
	}
}
