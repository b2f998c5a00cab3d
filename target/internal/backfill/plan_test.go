package backfill

import (
	"testing"
)

func TestNext(t *testing.T) {
	for _, c := range []struct {
		name  string
		facts Facts
		want  Action
	}{
		{"a newer map has arrived", Facts{Interrupted: true, NewerMap: true}, Action{Step: Nothing, Then: AtOnce}},
		{"a map is being applied", Facts{Interrupted: true, Sealed: true}, Action{Step: Nothing, Then: Soon}},

		{"in sync", Facts{Sealed: true}, Action{Step: Report, Then: OnChange, Retry: Soon}},
		{"in sync, with older operations under way", Facts{}, Action{Step: Finish, Then: OnChange}},
		{"in sync and reported", Facts{Sealed: true, Reported: true}, Action{Step: Finish, Then: OnChange}},
		{"in sync, with outdated records", Facts{Sealed: true, Outdated: true}, Action{Step: Report, Then: Later, Retry: Later}},
		{"reported, with outdated records", Facts{Sealed: true, Reported: true, Outdated: true}, Action{Step: Finish, Then: Later}},

		{"a disk is paused", Facts{Lacking: true, Postponed: true, Allowed: true}, Action{Step: Nothing, Then: Later}},
		{"a witness is away", Facts{Lacking: true, Outdated: true, Allowed: true}, Action{Step: Nothing, Then: Later}},
		{"standing in for a node", Facts{Lacking: true, Sealed: true}, Action{Step: Finish, Then: OnChange}},

		{"due", Facts{Lacking: true, Due: true, Allowed: true}, Action{Step: Copy, Then: AtOnce, Retry: Soon}},
		{"due beside a paused disk", Facts{Lacking: true, Due: true, Postponed: true, Allowed: true}, Action{Step: Copy, Then: AtOnce, Retry: Soon}},
		{"due beside outdated records", Facts{Lacking: true, Due: true, Outdated: true, Allowed: true}, Action{Step: Copy, Then: AtOnce, Retry: Later}},
		{"due, but disabled", Facts{Lacking: true, Due: true}, Action{Step: Suspend, Then: Later}},
	} {
		if got := Next(c.facts); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

// allFacts returns every combination, also the impossible ones.
func allFacts() []Facts {
	var f Facts
	fields := []*bool{&f.Interrupted, &f.NewerMap, &f.Lacking, &f.Due, &f.Postponed, &f.Outdated, &f.Allowed, &f.Sealed, &f.Reported}
	var all []Facts
	for bits := range 1 << len(fields) {
		for i, field := range fields {
			*field = bits&(1<<i) != 0
		}
		all = append(all, f)
	}
	return all
}

func TestNextKeepsItsInvariants(t *testing.T) {
	for _, f := range allFacts() {
		a := Next(f)
		current := !f.Interrupted
		workLeft := f.Outdated || f.Lacking && (f.Due || f.Postponed)
		for rule, holds := range map[string]bool{
			"only current facts cause a step":               a.Step == Nothing || current,
			"only a sealed target in sync reports":          a.Step != Report || f.Sealed && !f.Lacking,
			"a copy needs permission":                       a.Step != Copy || f.Allowed,
			"work that is left needs no signal":             a.Then != OnChange || current && !workLeft,
			"a step that can fail is retried, with a pause": (a.Step == Copy || a.Step == Report) == (a.Retry == Soon || a.Retry == Later),
		} {
			if !holds {
				t.Fatalf("%+v gives %+v, which breaks the rule: %s", f, a, rule)
			}
		}
	}
}
