package tiers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestChangesSelectSuites(t *testing.T) {
	table := loadSample(t)
	const all = "[main disks s3 browser]"
	for changed, want := range map[string]string{
		"README.md volume/store_test.go":   "[main]",
		"volume/deep/a.go":                 "[main disks race]",
		"docs/s3.md":                       "[main s3]",
		"s3/remote_test.go":                "[main s3]",
		"test/integration/diskrig_test.go": "[main disks]",
		"volume/a.go s3/a.go":              "[main disks s3 race]",
		"test/integration/main_test.go":    all,
		"go.mod":                           all,
		"volumes/a.go":                     all, // in no area
	} {
		var got []string
		for _, s := range table.Suites {
			if table.Why(s, strings.Fields(changed)) != "" {
				got = append(got, s.Name)
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", changed, got, want)
		}
	}
}

func TestOnlyTheNearestAffectedChecksRun(t *testing.T) {
	distances := []Distance{InImport, Unchanged, InPackage, InFile, InImport, Unchanged, InPackage}
	checks := []int{0, 1, 2, 3, 4, 5, 6}
	distance := func(check int) Distance { return distances[check] }
	for _, test := range []struct {
		limit     int
		run, left []int
	}{
		{2, []int{3, 2}, []int{6, 0, 4, 1, 5}},
		{7, []int{3, 2, 6, 0, 4}, []int{1, 5}},
	} {
		run, left := Nearest(checks, distance, test.limit)
		if !slices.Equal(run, test.run) || !slices.Equal(left, test.left) {
			t.Errorf("at most %d: got %v and %v, want %v and %v", test.limit, run, left, test.run, test.left)
		}
	}
}
