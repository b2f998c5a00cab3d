//go:build linux

package driveimport

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
)

func TestTrialOfTheCompression(t *testing.T) {
	drive := openDrive(t)
	meta, err := os.ReadFile("../miniodrive/testdata/compressed.meta") // 20,000 bytes that both shrink
	ok(t, err)
	ok(t, os.MkdirAll(filepath.Join(drive.Dir, "logs/o"), 0o755))
	ok(t, os.WriteFile(filepath.Join(drive.Dir, "logs/o/xl.meta"), meta, 0o644))
	survey, err := drive.Survey(t.Context(), nil)
	ok(t, err)
	plain := survey.Buckets[slices.IndexFunc(survey.Buckets, func(b miniodrive.Bucket) bool { return b.Name == "logs" })]
	encrypted := plain
	encrypted.Settings = map[string][]byte{"encryption": {}}

	for name, c := range map[string]struct {
		bucket miniodrive.Bucket
		limit  int64
		fits   bool
		tried  int64
	}{
		"it fits uncompressed":     {plain, plain.Saved, true, 0},
		"it fits compressed":       {plain, plain.Saved / 2, true, 1},
		"encryption undoes it all": {encrypted, plain.Saved / 2, false, 0},
	} {
		var tried int64
		fits, err := FitsRecompressed(t.Context(), drive, []miniodrive.Bucket{c.bucket}, c.limit, func(keys int64) { tried = keys })
		if err != nil || fits != c.fits || tried != c.tried {
			t.Errorf("%s: got %t after %d keys, error %v", name, fits, tried, err)
		}
	}
}
