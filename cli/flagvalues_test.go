package cli

import (
	"strings"
	"testing"
)

func TestACommandLineWithTwoMeaningsIsRefused(t *testing.T) {
	for line, want := range map[string]string{
		"start vacuum --bucket photos --bucket docs":           `"docs" follows "photos"`,
		"ls --endpoint http://a:1 --endpoint http://b:1":       "the flag takes one value",
		"rm -r photos/ --dry-run --dry-run=false":              "the flag takes one value",
		"block create vm --size +20G":                          "without a sign",
		"bucket props photos quota_bytes=+10G":                 "without a sign",
		"bucket props photos quota_objects=+10":                "without a sign",
		"bucket props photos policy=copies=1 policy=copies=3":  "policy is given twice",
		"config cluster vacuum.garbage=10% vacuum.garbage=20%": "vacuum.garbage is given twice",
		"bucket create photos compression=zstd":                `"compression=zstd"`,
		"import old photos logs/2026":                          "write only BUCKET",
	} {
		var out strings.Builder
		env := map[string]string{"AIS_ENDPOINT": "http://127.0.0.1:1", "AIS_ACCESS_KEY": "key", "AIS_SECRET_KEY": "secret", "XDG_CONFIG_HOME": t.TempDir()}
		s := Surroundings{Stdout: &out, Stderr: &out, Getenv: func(name string) string { return env[name] }}
		if code := Run(t.Context(), s, strings.Fields(line)); code != exitUsage || !strings.Contains(out.String(), want) {
			t.Errorf("ais %s: got exit code %d and %q, want a usage error with %q", line, code, &out, want)
		}
	}
}

func TestTheBucketOfAJobMayBeAURL(t *testing.T) {
	_, start, err := readStart([]string{"ec"}, "s3://photos/")
	if err != nil || start.Bucket != "photos" {
		t.Errorf("got the bucket %q, %v; want photos", start.Bucket, err)
	}
}
