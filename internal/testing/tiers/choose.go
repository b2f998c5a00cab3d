package tiers

import (
	"path"
	"slices"
	"strings"
)

const (
	// suiteTurns is how many suites run with the budget that a change leaves, although nothing selects them.
	suiteTurns = 2
	// firstTurnShare limits the suite that runs whatever has changed to a third of the budget.
	firstTurnShare = 3
)

// Verdict says whether a suite runs for a change, and why.
type Verdict struct {
	Suite *Suite
	Run   bool
	Why   string
}

// Choose returns a verdict on every suite. The budget goes first to one suite whose turn it is, so that wide changes
// do not always leave out the same ones. It then goes to the suites whose own areas changed, to all others if a shared area
// changed, and to further turns. Suites that always run take none of it.
func (t *Table) Choose(changed []string, commit string, budgetSeconds int) []Verdict {
	return t.chooseAfter(t.firstTurn(commit, budgetSeconds/firstTurnShare), changed, commit, budgetSeconds)
}

// chooseAfter is Choose with the suite of the first turn, which may be nil.
func (t *Table) chooseAfter(first *Suite, changed []string, commit string, budgetSeconds int) []Verdict {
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

	if first != nil {
		offer(first, "its turn")
	}

	var others []*Suite
	for _, s := range t.Suites {
		i := slices.IndexFunc(changed, s.checks)
		switch {
		case s == first:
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

// firstTurn returns one of the suites that take at most the given time, or nil. None of them always runs.
func (t *Table) firstTurn(commit string, seconds int) *Suite {
	short := slices.DeleteFunc(slices.Clone(t.Suites), func(s *Suite) bool { return s.seconds == 0 || s.seconds > seconds })
	if len(short) == 0 {
		return nil
	}
	return rotated(short, commit)[0]
}

// checks reports whether a file is in one of the suite's areas, or is one of its test files.
func (s *Suite) checks(file string) bool {
	hasTests := slices.ContainsFunc(s.Tests, func(test Test) bool { return test.File == file })
	return hasTests || s.namesFile(file) || inAreas(s.areas, file)
}

// concernsAll reports whether a file is in a shared area, or is a part of the integration tests that no suite claims.
func (t *Table) concernsAll(file string) bool {
	claimed := slices.ContainsFunc(t.Suites, func(s *Suite) bool { return s.checks(file) })
	return inAreas(t.shared, file) || strings.HasPrefix(file, "integration/") && !claimed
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
