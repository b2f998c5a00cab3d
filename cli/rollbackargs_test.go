package cli

import (
	"testing"
	"time"
)

func TestARollbackTakesTheUsualFormsOfABucket(t *testing.T) {
	for arg, to := range map[string]string{"photos/": "2h", "s3://photos/": "2h", "ais://photos": "2h", "s3://photos@monday": ""} {
		if bucket, _, err := parseRollback(arg, to, time.Now()); bucket != "photos" || err != nil {
			t.Errorf("%s: got %q, %v, want photos", arg, bucket, err)
		}
	}
	if _, _, err := parseRollback("s3://photos/2026/", "2h", time.Now()); err == nil {
		t.Error("a prefix in the argument is accepted")
	}
}
