package tiers

import (
	"path"
	"slices"
	"strings"
)

const (
	// suiteTurns is how many suites run although nothing selects them.
	suiteTurns = 2
	// sharedTurnDivisor gives a third of the remaining budget to a turn, after a change that all suites share.
	sharedTurnDivisor = 3
)

// Verdict says whether a suite runs for a change, and why.
type Verdict struct {
	Suite *Suite
	Run   bool
	Why   string
}

// Choose returns a verdict on every suite. The budget goes first to the suites whose own areas changed, then to all
// others if a shared area changed, and then to those whose turn it is. Suites that always run take none of it.
func (t *Table) Choose(changed []string, commit string, budgetSeconds int) []Verdict {
	var verdicts []Verdict
	offer := func(s *Suite, why string) {
		fits := s.seconds <= budgetSeconds
		if fits {
			budgetSeconds -= s.seconds
		} else {
			why += ", but it exceeds the budget"
		}
		verdicts = append(verdicts, Verdict{Suite: s, Run: fits, Why: why})
	}

	var others []*Suite
	for _, s := range t.Suites {
		i := slices.IndexFunc(changed, s.checks)
		switch {
		case s.seconds == 0:
			offer(s, "always")
		case i >= 0:
			offer(s, changed[i]+" changed")
		default:
			others = append(others, s)
		}
	}

	shared := slices.IndexFunc(changed, t.concernsAll)
	turns := 0
	if shared < 0 {
		others = rotated(others, commit)
	} else {
		others = turnFirst(others, commit, budgetSeconds/sharedTurnDivisor)
	}
	for _, s := range others {
		switch {
		case shared >= 0 && s.Command == "":
			offer(s, changed[shared]+" changed, which all suites use")
		case turns < suiteTurns && s.seconds <= budgetSeconds:
			turns++
			offer(s, "its turn")
		default:
			verdicts = append(verdicts, Verdict{Suite: s, Why: "unchanged"})
		}
	}
	return verdicts
}

// turnFirst moves to the front one suite that takes at most the given time. The last ones would otherwise never run.
func turnFirst(suites []*Suite, commit string, seconds int) []*Suite {
	tooLong := func(s *Suite) bool { return s.seconds > seconds || s.Command != "" }
	short := rotated(slices.DeleteFunc(slices.Clone(suites), tooLong), commit)
	if len(short) == 0 {
		return suites
	}
	i := slices.Index(suites, short[0])
	return slices.Concat(short[:1], suites[:i], suites[i+1:])
}

// checks reports whether a file is in one of the suite's areas, or is one of its test files.
func (s *Suite) checks(file string) bool {
	hasTests := slices.ContainsFunc(s.Tests, func(test Test) bool { return test.File == file })
	return hasTests || s.namesFile(file) || inAreas(s.areas, file)
}

// concernsAll reports whether a file is in a shared area, or is a part of the integration tests that no suite claims.
func (t *Table) concernsAll(file string) bool {
	return inAreas(t.shared, file) || strings.HasPrefix(file, "integration/") && !t.claims(file)
}

// claims reports whether any suite checks a file.
func (t *Table) claims(file string) bool {
	return slices.ContainsFunc(t.Suites, func(s *Suite) bool { return s.checks(file) })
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
