package mutants

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ais/ais/test/prereq"
)

// root is that of the module.
const root = "../.."

// TestMutants checks that the table matches the source. If AIS_MUTANTS is "all" or part of a rule's name,
// it also runs the baseline and then those mutants. If AIS_MUTANTS_SINCE names a commit, it leaves out the
// mutants that no later change can affect, and those of the scenarios, whose build takes minutes.
func TestMutants(t *testing.T) {
	if _, err := writeOverlay(root, t.TempDir(), table()); err != nil {
		t.Fatal(err)
	}
	which := os.Getenv("AIS_MUTANTS")
	if which == "" {
		return
	}
	chosen := slices.DeleteFunc(table(), func(m mutation) bool { return which != "all" && !strings.Contains(m.rule, which) })
	if len(chosen) == 0 {
		t.Fatal("AIS_MUTANTS matches no rule")
	}
	if commit := os.Getenv("AIS_MUTANTS_SINCE"); commit != "" {
		chosen = affectedSince(t, commit, slices.DeleteFunc(chosen, mutation.isScenario))
	}
	t.Logf("running %d of %d mutants", len(chosen), len(table()))
	killAll(t, chosen)
}

func killAll(t *testing.T, all []mutation) {
	r, err := build(t.Context(), root, t.TempDir(), all)
	if err != nil {
		t.Fatal(err)
	}
	baselines := map[string]func() error{} // one run for all mutants of a test
	for _, m := range all {
		name := m.pkg + "." + m.test
		if baselines[name] == nil {
			baselines[name] = sync.OnceValue(func() error { return r.baseline(t.Context(), m) })
		}
		baseline := baselines[name]
		t.Run(m.rule, func(t *testing.T) {
			t.Parallel()
			err := baseline()
			if errors.Is(err, errSkipped) {
				prereq.Missing(t, "what "+m.test+" needs: "+err.Error())
			}
			must(t, err)
			out, err := r.kill(t.Context(), m)
			if err != nil {
				t.Fatalf("%s: %v\n%s", m.test, err, out)
			}
			t.Logf("killed by %s: %s", m.test, m.complaint(out))
		})
	}
}
