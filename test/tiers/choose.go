package tiers

import (
	"path"
	"slices"
	"strings"
)

// Why returns the reason for which the changed files select a suite, or "" if they do not.
func (t *Table) Why(s *Suite, changed []string) string {
	if s.always {
		return "always"
	}
	if i := slices.IndexFunc(changed, s.checks); i >= 0 {
		return changed[i] + " changed"
	}
	if i := slices.IndexFunc(changed, t.concernsAll); i >= 0 && s.Command == "" {
		return changed[i] + " changed, which all suites use"
	}
	return ""
}

// checks reports whether a file is in one of the suite's areas, or is one of its test files. Only its areas select a
// suite with a command.
func (s *Suite) checks(file string) bool {
	hasTests := slices.ContainsFunc(s.Tests, func(test Test) bool { return test.File == file })
	return inAreas(s.areas, file) || s.Command == "" && (hasTests || s.namesFile(file))
}

// concernsAll reports whether a file is in a shared area, or is code or a part of the integration tests that no suite claims.
func (t *Table) concernsAll(file string) bool {
	if inAreas(t.shared, file) {
		return true
	}
	isCode := path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
	claimed := slices.ContainsFunc(t.Suites, func(s *Suite) bool { return s.checks(file) })
	return !claimed && (isCode || strings.HasPrefix(file, integrationFolder))
}

// inAreas ignores unit tests, because they are no part of the binary.
func inAreas(areas []string, file string) bool {
	if strings.HasSuffix(file, "_test.go") {
		return false
	}
	for ; file != "."; file = path.Dir(file) {
		if slices.ContainsFunc(areas, func(area string) bool { return matches(area, file) }) {
			return true
		}
	}
	return false
}
