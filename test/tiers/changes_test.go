package tiers

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// scratch is a repository that no setting of the user affects.
type scratch struct {
	Repository
	t *testing.T
}

func newScratch(t *testing.T) scratch {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_SYSTEM", os.DevNull)
	s := scratch{Repository(t.TempDir()), t}
	s.run("init", "-q", "--initial-branch=main")
	s.run("config", "user.name", "Test")
	s.run("config", "user.email", "test@example.com")
	return s
}

func (s scratch) run(args ...string) string {
	s.t.Helper()
	out, err := s.git(s.t.Context(), args...)
	if err != nil {
		s.t.Fatal(err)
	}
	return out
}

func (s scratch) write(file, text string) {
	s.t.Helper()
	file = filepath.Join(string(s.Repository), file)
	err := os.MkdirAll(filepath.Dir(file), 0o700)
	if err == nil {
		err = os.WriteFile(file, []byte(text), 0o600)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// commit adds a file at a time of day.
func (s scratch) commit(file, clock string) string {
	s.t.Setenv("GIT_COMMITTER_DATE", "2020-01-01T"+clock+":00Z")
	s.write(file, clock)
	s.run("add", ".")
	s.run("commit", "-q", "-m", file)
	return s.run("rev-parse", "HEAD")
}

func (s scratch) wantChanges(since, want string) {
	s.t.Helper()
	base, err := s.Base(s.t.Context(), since)
	if err != nil {
		s.t.Fatal(err)
	}
	got, err := s.Changes(s.t.Context(), base.Commit)
	if err != nil || !slices.Equal(got, strings.Fields(want)) {
		s.t.Errorf("from %s: got %q, %v; want %s", base.Why, got, err, want)
	}
}

func TestBaseCoversTheWholeSubmission(t *testing.T) {
	s := newScratch(t)
	s.commit("old", "01:00")
	s.wantChanges("", "old") // no commit is old enough

	first := s.commit("a", "12:00")
	second := s.commit("b", "13:30")
	head := s.commit("c", "15:00")
	s.wantChanges("", "a b c") // no upstream

	s.run("update-ref", "refs/remotes/origin/main", head)
	s.run("symbolic-ref", "refs/remotes/origin/HEAD", "refs/remotes/origin/main")
	s.wantChanges("", "a b c") // a new clone

	s.run("update-ref", "refs/remotes/origin/main", second)
	s.write("untracked/größe", "")
	s.write("old", "edited")
	s.wantChanges("", "c old untracked/größe")
	s.wantChanges(first, "b c old untracked/größe")

	_, err := s.Base(t.Context(), "mistyped")
	if err == nil {
		t.Error("a SINCE that names no commit was accepted")
	}
}

func TestReachFollowsImports(t *testing.T) {
	s := newScratch(t)
	s.write("go.mod", "module example.com/m\n")
	s.write("m.go", "package m")
	s.write("low/a.go", `package low; import _ "example.com/m"`)
	s.write("middle/a.go", `package middle; import _ "example.com/m/low"`)
	s.write("top/a.go", `package top; import _ "example.com/m/middle"`)
	s.write("tested/a_test.go", `package tested; import _ "example.com/m/middle"`)
	s.write("apart/a.go", "package apart")
	for changed, want := range map[string][]Distance{ // of low/a.go, top, tested and apart
		"low/a.go":               {InFile, InImport, InImport, Unchanged},
		"low/b.go":               {InPackage, InImport, InImport, Unchanged},
		"low/a_test.go":          {InPackage, Unchanged, Unchanged, Unchanged},
		"low/testdata/deep/case": {InPackage, Unchanged, Unchanged, Unchanged},
		"m.go":                   {InImport, InImport, InImport, Unchanged},
		"README.md":              {Unchanged, Unchanged, Unchanged, Unchanged},
		"go.mod":                 {InImport, InImport, InImport, InImport},
	} {
		r, err := s.Reach(t.Context(), []string{changed})
		if err != nil {
			t.Fatal(err)
		}
		got := []Distance{r.File("low/a.go"), r.Package("top"), r.Package("tested"), r.Package("apart")}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", changed, got, want)
		}
	}
}
