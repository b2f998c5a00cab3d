package mutants

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// root is that of the module.
const root = "../.."

// TestMutants checks that the table matches the source. If AIS_MUTANTS is "all" or part of a rule's name,
// it also runs the baseline and then those mutants.
func TestMutants(t *testing.T) {
	if _, err := writeOverlay(root, t.TempDir(), table()); err != nil {
		t.Fatal(err)
	}
	if which := os.Getenv("AIS_MUTANTS"); which != "" {
		killAll(t, slices.DeleteFunc(table(), func(m mutation) bool { return which != "all" && !strings.Contains(m.rule, which) }))
	}
}

func killAll(t *testing.T, all []mutation) {
	if len(all) == 0 {
		t.Fatal("AIS_MUTANTS matches no rule")
	}
	r, err := build(t.Context(), root, t.TempDir(), all)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.baseline(t.Context(), all); err != nil {
		t.Fatal(err)
	}
	message := regexp.MustCompile(`\w+_test\.go:\d+: .*`)
	for _, m := range all {
		t.Run(m.rule, func(t *testing.T) {
			out, err := r.kill(t.Context(), m)
			if err != nil {
				t.Fatalf("%s: %v\n%s", m.test, err, out)
			}
			t.Logf("killed by %s: %s", m.test, message.FindString(out))
		})
	}
}
