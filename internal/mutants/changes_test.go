package mutants

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// changes is the difference between a commit and the working tree.
type changes struct {
	packages map[string]bool // by directory
	table    string          // the diff of this package
}

func changesSince(t *testing.T, root, commit string) changes {
	t.Helper()
	files := git(t, root, "diff", "--name-only", "--no-renames", commit, "--")
	files += git(t, root, "ls-files", "--others", "--exclude-standard")
	c := changes{packages: map[string]bool{}, table: git(t, root, "diff", commit, "--", "internal/mutants")}
	for file := range strings.Lines(files) {
		dir, _, _ := strings.Cut(path.Dir(file), "/testdata")
		c.packages[dir] = true
	}
	return c
}

// touch reports whether the mutated package, the package of the test, or the row in the table has changed.
func (c changes) touch(m mutation) bool {
	return c.packages[path.Dir(m.file)] || c.packages[m.pkg] || strings.Contains(c.table, strconv.Quote(m.test))
}

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	c := exec.CommandContext(t.Context(), "git", args...)
	c.Dir = dir
	c.Stderr = t.Output()
	out, err := c.Output()
	if err != nil {
		t.Fatalf("git %v: %v", args, err)
	}
	return string(out)
}

func TestChangesSelectMutants(t *testing.T) {
	dir := t.TempDir()
	write := func(file, text string) {
		file = filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("same/a.go", "old")
	write("edited/a.go", "old")
	write("internal/mutants/table_test.go", "old")
	git(t, dir, "init", "-q")
	git(t, dir, "add", ".")
	base := strings.TrimSpace(git(t, dir, "write-tree"))
	write("edited/a.go", "new")
	write("same/below/testdata/deep/untracked", "new")
	write("internal/mutants/table_test.go", `"TestNewRow"`)

	c := changesSince(t, dir, base)
	for _, test := range []struct {
		mutation
		want bool
	}{
		{mutation{pkg: "same", test: "TestNew", file: "same/a.go"}, false},
		{mutation{pkg: "same", test: "TestNew", file: "edited/b.go"}, true},
		{mutation{pkg: "same/below", test: "TestNew", file: "same/a.go"}, true},
		{mutation{pkg: "same", test: "TestNewRow", file: "same/a.go"}, true},
	} {
		if got := c.touch(test.mutation); got != test.want {
			t.Errorf("%+v: got %v, want %v", test.mutation, got, test.want)
		}
	}
}
