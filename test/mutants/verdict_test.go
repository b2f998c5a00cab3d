package mutants

import (
	"errors"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

const sampleCode = `package sample

import (
	"os"
	"time"
)

var exit, sleep = os.Exit, time.Sleep

func Allowed(n int) (ok bool) { return n > 0 && n >= 1 }

func Count(n *int) { *n++ }
`

const sampleTests = `package sample

import "testing"

func TestAllowed(t *testing.T) {
	if Allowed(0) {
		t.Error("allowed")
	}
}

func TestCount(t *testing.T) {
	n := 0
	if Count(&n); n != 1 {
		t.Error(n)
	}
}

func TestCountBroken(t *testing.T) { t.Error("always fails") }

func TestNeedsMore(t *testing.T) { t.Run("part", func(t *testing.T) { t.Skip("needs root") }) }
`

// buildSample builds mutants of a small module.
func buildSample(t *testing.T, all ...mutation) (*runner, error) {
	t.Helper()
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":             {Data: []byte("module sample\n\ngo 1.22\n")},
		"pkg/sample.go":      {Data: []byte(sampleCode)},
		"pkg/sample_test.go": {Data: []byte(sampleTests)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return build(t.Context(), dir, t.TempDir(), all)
}

func sampleMutant(rule, test string, e edits) mutation {
	return mutation{rule, "pkg", test, "pkg/sample.go", e}
}

func TestVerdicts(t *testing.T) {
	cases := []struct {
		mutation
		baseline, kill error
	}{
		{sampleMutant("killed", "TestCount", edits{"*n++": ""}), nil, nil},
		{sampleMutant("redundant check", "TestAllowed", edits{"n > 0": "true"}), nil, errSurvived},
		{sampleMutant("both checks", "TestAllowed", edits{"n > 0": "true", "n >= 1": "true"}), nil, nil},
		{sampleMutant("only another test fails", "TestAllowed", edits{"*n++": ""}), nil, errSurvived},
		{sampleMutant("panic", "TestCount", edits{"*n++": "panic(1)"}), nil, errCrash},
		{sampleMutant("assertion", "TestCount", edits{"*n++": `panic("invariant violated: it counts")`}), nil, nil},
		{sampleMutant("exit", "TestCount", edits{"*n++": "exit(1)"}), nil, errCrash},
		{sampleMutant("hang", "TestCount", edits{"*n++": "sleep(time.Hour)"}), nil, errTimeout},
		{sampleMutant("missing test", "TestNone", edits{"*n++": ""}), errMissing, errMissing},
		{sampleMutant("skipped test", "TestNeedsMore", edits{"*n++": ""}), errSkipped, errSkipped},
		{sampleMutant("broken test", "TestCountBroken", edits{"*n++": ""}), errBaseline, nil},
	}
	var all []mutation
	for _, c := range cases {
		all = append(all, c.mutation)
	}
	built, err := buildSample(t, all...)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			r := *built
			if err := r.baseline(t.Context(), c.mutation); !errors.Is(err, c.baseline) {
				t.Errorf("baseline: got %v, want %v", err, c.baseline)
			}
			if errors.Is(c.kill, errTimeout) {
				r.timeout = 10 * time.Millisecond
			}
			if out, err := r.kill(t.Context(), c.mutation); !errors.Is(err, c.kill) {
				t.Errorf("mutant: got %v, want %v\n%s", err, c.kill, out)
			}
		})
	}
}

func TestCompileErrorNamesItsMutant(t *testing.T) {
	_, err := buildSample(t, sampleMutant("unused variable", "TestCount", edits{"*n++": "x := 1"}))
	if !errors.Is(err, errCompile) || !strings.Contains(err.Error(), "mutant (unused variable)") {
		t.Errorf("got %v, want a compile error that names the mutant", err)
	}
}

func TestInvalidTableIsRejected(t *testing.T) {
	with := func(e edits) mutation { return sampleMutant("rule", "TestCount", e) }
	for want, all := range map[string][]mutation{
		"occurs 0 times":        {with(edits{"*n--": ""})},
		"occurs 2 times":        {with(edits{"n >": ""})},
		"not inside a function": {with(edits{"var exit": ""})},
		"overlaps":              {with(edits{"n > 0 &&": "", "&& n >= 1": ""})},
		"unique name":           {with(edits{"*n++": ""}), with(edits{"*n++": ""})},
	} {
		if _, err := buildSample(t, all...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestComplaintOfAScenarioIsItsFailure(t *testing.T) {
	const failure = "sim_report_test.go:47: live-copy: lost: the restored copy lacks a key"
	out := "    sim_main_test.go:137: live-copy, order 1: 1 nodes, 16s simulated\n    " + failure + "\n"
	if got := (mutation{pkg: scenarioPackage}).complaint(out); got != failure {
		t.Errorf("got %q, want %q", got, failure)
	}
}
