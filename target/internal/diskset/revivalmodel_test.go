package diskset

import (
	"slices"
	"strings"
	"testing"
)

// This file models how one disk remembers that its references to coded sets need a repair. It compares the file of
// revivals, which records danger, with an index row that records safety. The index has no log, so a change of that
// row is durable only after a flush.

// dutyRules is a design, and the faults that it meets.
type dutyRules uint

const (
	marksReturn    dutyRules = 1 << iota // a running process marks a disk that it enables
	marksReturning                       // so does each opening of a disk that is returning
	marksCheck                           // outdated records are marked before they become usable
	yieldsToLater                        // a repair records nothing if a later revival has begun

	marksRebuild     // a rebuild writes the file
	removesIfServing // the file of a closed store stays
	writeWaits       // a write of the file waits for its removal
	openWaits        // and so does the opening of a store

	usesRow
	admitsFlushed // a disk counts as returning until its row is durable; volume.Open sees to that
	checksFlushed // and records stay outdated until then

	fullDisks // the file cannot always be written

	fileRules = marksReturn | marksReturning | marksCheck | yieldsToLater | marksRebuild | removesIfServing | writeWaits | openWaits
	rowRules  = usesRow | marksReturning | marksCheck | yieldsToLater | admitsFlushed | checksFlushed
)

func (r dutyRules) has(rule dutyRules) bool { return r&rule != 0 }

// dutyDisk survives a kill.
type dutyDisk struct {
	lost, returning bool // as the identity says
	outdated        bool // its records are not used
	dangling        bool // one of them points into a freed set
	marked          bool // the file exists, or the flushed index lacks the row
}

// dutyProcess does not.
type dutyProcess struct {
	serving  bool
	enabling bool // this process has enabled the disk, and not opened it yet
	checking bool // Set.Check has begun its revival
	due      bool // relinks does not count the disk as confirmed
	repaired bool // a repair has ended, and is not recorded yet
	removing bool // the removal of the file has begun, and may hang
	noRow    bool // in the open index
}

type dutyState struct {
	dutyDisk
	dutyProcess
}

// trusted reports whether the disk may replace another copy, and counts for ok-to-stop.
func (s dutyState) trusted() bool { return s.serving && !s.outdated && !s.due }

// atRest reports whether no work is left, for this process or the next.
func (s dutyState) atRest() bool { return s.trusted() && !s.returning && !s.marked }

type dutyStep struct {
	name string
	to   dutyState
}

// close ends the store. A row is written by the store that was repaired, so that write ends too.
func (r dutyRules) close(s dutyState) dutyState {
	s.serving = false
	s.checking = false
	s.noRow = false
	s.repaired = s.repaired && !r.has(usesRow)
	return s
}

func (r dutyRules) revive(s dutyState) dutyState {
	s.due = true
	s.repaired = s.repaired && !r.has(yieldsToLater)
	return s
}

// mark returns the outcomes of a step that begins a revival and records it.
func (r dutyRules) mark(name string, s dutyState) []dutyStep {
	s = r.revive(s)
	if r.has(usesRow) {
		s.noRow = true
		return []dutyStep{{name, s}}
	}
	if s.removing && r.has(writeWaits) {
		return nil
	}
	unwritten := dutyStep{name + " without room for the file", s}
	s.marked = true
	if r.has(fullDisks) {
		return []dutyStep{{name, s}, unwritten}
	}
	return []dutyStep{{name, s}}
}

func (r dutyRules) mayOpen(s dutyState) bool {
	return !s.serving && !s.lost && (!s.removing || !r.has(openWaits))
}

func (r dutyRules) open(s dutyState) []dutyStep {
	marks := s.enabling && r.has(marksReturn) || s.returning && r.has(marksReturning)
	s.serving = true
	s.enabling = false
	s.noRow = s.marked && r.has(usesRow)
	if s.marked {
		s = r.revive(s)
	}
	if marks {
		return r.mark("open", s)
	}
	return []dutyStep{{"open", s}}
}

// work returns what the node can do next.
func (r dutyRules) work(s dutyState) (steps []dutyStep) {
	step := func(name string, possible bool, change func(*dutyState)) {
		if possible {
			next := s
			change(&next)
			steps = append(steps, dutyStep{name, next})
		}
	}
	flushed := s.marked == s.noRow
	if r.mayOpen(s) {
		steps = r.open(s)
	}
	step("enable", s.lost && !s.removing, func(s *dutyState) {
		s.lost = false
		s.returning = true
		s.enabling = true
	})
	step("admit", s.serving && s.returning && (flushed || !r.has(admitsFlushed)), func(s *dutyState) { s.returning = false })
	if s.serving && s.outdated && !s.checking {
		next := s
		next.checking = true
		if r.has(marksCheck) {
			steps = append(steps, r.mark("begin a check", next)...)
		} else {
			steps = append(steps, dutyStep{"begin a check", r.revive(next)})
		}
	}
	step("end the check", s.checking && (flushed || !r.has(checksFlushed)), func(s *dutyState) {
		s.checking = false
		s.outdated = false
	})
	step("repair", s.serving && s.due && !s.checking, func(s *dutyState) {
		s.dangling = s.dangling && s.outdated
		s.due = false
		s.repaired = true
	})
	if r.has(usesRow) {
		step("write the row", s.repaired, func(s *dutyState) {
			s.repaired = false
			s.noRow = false
		})
		step("flush", s.serving && !flushed, func(s *dutyState) { s.marked = s.noRow })
		return steps
	}
	step("begin the removal", s.repaired && !s.removing && (s.serving || !r.has(removesIfServing)), func(s *dutyState) {
		s.repaired = false
		s.removing = true
	})
	step("end the removal", s.removing, func(s *dutyState) {
		s.removing = false
		s.marked = false
	})
	return steps
}

// faults returns what can happen to the node next.
func (r dutyRules) faults(s dutyState) []dutyStep {
	restored := dutyDisk{lost: s.lost, outdated: true, dangling: true}
	steps := []dutyStep{{"kill", dutyState{dutyDisk: s.dutyDisk}}, {"restore", dutyState{dutyDisk: restored}}}
	if s.serving {
		steps = append(steps, dutyStep{"close", r.close(s)})
	}
	if s.serving && !s.checking {
		next := s
		next.outdated = true
		next.dangling = true
		steps = append(steps, dutyStep{"fall behind while a set is freed", next})
	}
	if !s.serving {
		next := s
		next.lost = true
		next.dangling = true
		steps = append(steps, dutyStep{"lose the disk and free a set", next})
	}
	if r.mayOpen(s) {
		next := s
		next.dangling = true
		next.marked = s.marked || r.has(usesRow|marksRebuild)
		steps = append(steps, dutyStep{"rebuild the index", next})
	}
	return steps
}

// searchDuty returns a shortest path to each state that follows from one, and those states, the nearest first.
func searchDuty(from dutyState, steps func(dutyState) []dutyStep) (paths map[dutyState][]string, states []dutyState) {
	paths = map[dutyState][]string{from: nil}
	states = []dutyState{from}
	for i := 0; i < len(states); i++ {
		for _, step := range steps(states[i]) {
			if _, seen := paths[step.to]; !seen {
				paths[step.to] = append(slices.Clip(paths[states[i]]), step.name)
				states = append(states, step.to)
			}
		}
	}
	return paths, states
}

// counterexample returns a shortest path to a trusted disk that points into a freed set, or else to one whose work
// cannot end. It is empty if there is neither.
func (r dutyRules) counterexample() string {
	paths, states := searchDuty(dutyState{}, func(s dutyState) []dutyStep { return append(r.work(s), r.faults(s)...) })
	for _, s := range states {
		if s.trusted() && s.dangling {
			return "unsafe: " + strings.Join(paths[s], ", ")
		}
	}
	for _, s := range states {
		_, futures := searchDuty(s, r.work)
		if !slices.ContainsFunc(futures, dutyState.atRest) {
			return "stalled: " + strings.Join(paths[s], ", ")
		}
	}
	return ""
}

func TestModelOfRevivals(t *testing.T) {
	for _, test := range []struct {
		name  string
		rules dutyRules
		holds bool
	}{
		{"file", fileRules, true},
		{"file, on a full disk", fileRules | fullDisks, false},
		{"file, without marksReturning", fileRules &^ marksReturning, false},
		{"file, without marksCheck", fileRules &^ marksCheck, false},
		{"file, without yieldsToLater", fileRules &^ yieldsToLater, false},
		{"file, without marksRebuild", fileRules &^ marksRebuild, false},
		{"file, without removesIfServing", fileRules &^ removesIfServing, false},
		{"file, without writeWaits", fileRules &^ writeWaits, false},
		{"file, without openWaits", fileRules &^ openWaits, false},

		{"row", rowRules, true},
		{"row, without marksReturning", rowRules &^ marksReturning, false},
		{"row, without marksCheck", rowRules &^ marksCheck, false},
		{"row, without yieldsToLater", rowRules &^ yieldsToLater, false},
		{"row, without admitsFlushed", rowRules &^ admitsFlushed, false},
		{"row, without checksFlushed", rowRules &^ checksFlushed, false},
	} {
		found := test.rules.counterexample()
		if test.holds && found != "" || !test.holds && !strings.HasPrefix(found, "unsafe") {
			t.Errorf("%s: got the counterexample %q, want that it holds: %t", test.name, found, test.holds)
		} else if found != "" {
			t.Logf("%s: %s", test.name, found)
		}
	}
}
