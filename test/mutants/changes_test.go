package mutants

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais/test/tiers"
)

// changes is the difference between a commit and the working tree.
type changes struct {
	reach interface {
		File(string) tiers.Distance
		Package(string) tiers.Distance
	}
	table string // the diff of this package
}

// distance returns how near the changes are to a mutant. A changed row of the table counts as a changed file.
func (c changes) distance(m mutation) tiers.Distance {
	for _, text := range []string{m.rule, m.test} {
		if strings.Contains(c.table, strconv.Quote(text)) {
			return tiers.InFile
		}
	}
	return min(c.reach.File(m.file), c.reach.Package(m.pkg))
}

// affectedSince returns the mutants that the changes since a commit can disarm. With AIS_MUTANTS_MAX it returns that
// many at most, the nearest to the changes first.
func affectedSince(t *testing.T, commit string, all []mutation) []mutation {
	most := len(all)
	limit := os.Getenv("AIS_MUTANTS_MAX")
	if limit != "" {
		count, err := strconv.Atoi(limit)
		if err != nil || count <= 0 {
			t.Fatalf("AIS_MUTANTS_MAX=%s is no positive number", limit)
		}
		most = count
	}
	repository := tiers.Repository(root)
	files, err := repository.Changes(t.Context(), commit)
	must(t, err)
	reach, err := repository.Reach(t.Context(), files)
	must(t, err)
	table, err := repository.Diff(t.Context(), commit, "test/mutants")
	must(t, err)

	c := changes{reach: reach, table: table}
	slices.SortStableFunc(all, func(a, b mutation) int { return cmp.Compare(a.pkg, b.pkg) }) // each package costs a link
	run, left := tiers.Nearest(all, c.distance, most)
	for _, m := range run {
		t.Logf("%s: %s", c.distance(m), m.rule)
	}
	affected := slices.DeleteFunc(slices.Clone(left), func(m mutation) bool { return c.distance(m) == tiers.Unchanged })
	t.Logf("left to make release-check: %d mutants, of which the changes can affect %d", len(left), len(affected))
	return run
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// distances stands in for a tiers.Reach.
type distances map[string]tiers.Distance

func (d distances) File(file string) tiers.Distance      { return d[file] }
func (d distances) Package(folder string) tiers.Distance { return d[folder] }

func TestChangesSelectMutants(t *testing.T) {
	c := changes{
		reach: distances{"same": tiers.Unchanged, "same/a.go": tiers.Unchanged, "edited/a.go": tiers.InFile, "importer": tiers.InImport},
		table: `+{"a new rule", "same", "TestNewRow",`,
	}
	for _, test := range []struct {
		mutation
		want tiers.Distance
	}{
		{mutation{rule: "a", pkg: "same", test: "TestNew", file: "same/a.go"}, tiers.Unchanged},
		{mutation{rule: "a", pkg: "same", test: "TestNew", file: "edited/a.go"}, tiers.InFile},
		{mutation{rule: "a", pkg: "importer", test: "TestNew", file: "same/a.go"}, tiers.InImport},
		{mutation{rule: "a", pkg: "same", test: "TestNewRow", file: "same/a.go"}, tiers.InFile},
		{mutation{rule: "a new rule", pkg: "same", test: "TestNew", file: "same/a.go"}, tiers.InFile},
	} {
		got := c.distance(test.mutation)
		if got != test.want {
			t.Errorf("%+v: got %q, want %q", test.mutation, got, test.want)
		}
	}
}
