package tiers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestChangesSelectSuites(t *testing.T) {
	table := loadSample(t)
	for _, c := range []struct {
		changed string
		budget  int
		want    string // without the suites that only have their turn
	}{
		{"README.md mountpath/volume/store_test.go volumes/a.go", 100, "[main]"},
		{"volume/deep/a.go", 100, "[disks main race]"},
		{"docs/s3.md", 100, "[main s3]"},
		{"s3/remote_test.go", 100, "[main s3]"},
		{"integration/diskrig_test.go", 100, "[disks main]"},
		{"test/integration/main_test.go", 100, "[browser disks main s3]"},
		{"slots.go", 100, "[browser disks main s3]"},
		{"volume/a.go s3/a.go", 40, "[disks main race]"},
		{"go.mod test/integration/console_test.go", 40, "[browser main]"},
		{"go.mod volume/a.go", 0, "[main]"},
	} {
		var got []string
		verdicts := table.Choose(strings.Fields(c.changed), "commit", c.budget)
		for _, v := range verdicts {
			if v.Run && v.Why != "its turn" {
				got = append(got, v.Suite.Name)
			}
		}
		slices.Sort(got)
		if fmt.Sprint(got) != c.want || len(verdicts) != len(table.Suites) {
			t.Errorf("%s within %d s: got %v of %d verdicts, want %s of %d", c.changed, c.budget, got, len(verdicts), c.want, len(table.Suites))
		}
	}
}

func TestSharedChangeGivesTheBudgetToTheFirstSuites(t *testing.T) {
	table := loadSample(t)
	first := table.Suites[slices.IndexFunc(table.Suites, func(s *Suite) bool { return s.seconds > 0 })]
	for commit := range 20 {
		for _, v := range table.Choose([]string{"go.mod"}, fmt.Sprint(commit), first.seconds) {
			if v.Suite == first && !v.Run {
				t.Errorf("commit %d: %s is left out", commit, first.Name)
			}
		}
	}
}

func TestSharedChangeLeavesATurnForTheLastSuite(t *testing.T) {
	const budget = 120
	table, err := Load(sampleTree(strings.Replace(sampleTable, "disks 30", "disks 90", 1)))
	if err != nil {
		t.Fatal(err)
	}
	for commit := range 20 {
		verdicts := table.Choose([]string{"go.mod"}, fmt.Sprint(commit), budget)
		if slices.ContainsFunc(verdicts, func(v Verdict) bool { return v.Run && v.Suite.Name == "browser" }) {
			return
		}
	}
	t.Error("the first suites have always taken the whole budget")
}

func TestEverySuiteGetsATurnWithinTheBudget(t *testing.T) {
	const budget = 50
	table := loadSample(t)
	ran := map[string]bool{}
	for commit := range 40 {
		seconds := 0
		for _, v := range table.Choose(nil, fmt.Sprint(commit), budget) {
			if v.Run {
				ran[v.Suite.Name] = true
				seconds += v.Suite.seconds
			}
		}
		if seconds == 0 || seconds > budget {
			t.Errorf("commit %d: got suites of %d s, want some within %d s", commit, seconds, budget)
		}
	}
	if len(ran) != len(table.Suites) {
		t.Errorf("only %v had a turn", ran)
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
