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

func TestShareTakesTheNearestAndRotatesTheRest(t *testing.T) {
	distances := []Distance{InImport, Unchanged, InPackage, InFile, InImport, Unchanged, InPackage}
	checks := []int{0, 1, 2, 3, 4, 5, 6}
	distance := func(check int) Distance { return distances[check] }
	ran := map[int]bool{}
	for commit := range 100 {
		run, left := Share(checks, distance, Quota{Affected: 2, Others: 1}, fmt.Sprint(commit))
		if len(run) != 3 || run[0] != 3 || distance(run[1]) != InPackage {
			t.Fatalf("commit %d: got %v, want 3, then 2 or 6, and one more", commit, run)
		}
		all := slices.Sorted(slices.Values(slices.Concat(run, left)))
		if !slices.Equal(all, checks) {
			t.Fatalf("commit %d: got %v and %v, want each check once", commit, run, left)
		}
		for _, check := range run {
			ran[check] = true
		}
	}
	if len(ran) != len(checks) {
		t.Errorf("only %v had a turn", ran)
	}
	run, _ := Share(checks, distance, Quota{Affected: len(checks)}, "commit")
	if len(run) != 5 {
		t.Errorf("without turns: got %v, want the five affected checks", run)
	}
}
