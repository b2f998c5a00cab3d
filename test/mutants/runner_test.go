package mutants

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// The ways in which a run can end other than with a killed mutant.
var (
	errCompile  = errors.New("compile error")
	errBaseline = errors.New("baseline failed")
	errMissing  = errors.New("no such test")
	errSkipped  = errors.New("test was skipped")
	errTimeout  = errors.New("test timed out")
	errCrash    = errors.New("test binary crashed")
	errSurvived = errors.New("mutant survived")
)

// runner builds and runs the mutants of one module.
type runner struct {
	root     string            // of the module
	timeout  time.Duration     // of one test run
	binaries map[string]string // by package
}

// build compiles one test binary per package into dir. Each contains all the mutants.
func build(ctx context.Context, root, dir string, all []mutation) (*runner, error) {
	overlay, err := writeOverlay(root, dir, all)
	if err != nil {
		return nil, err
	}
	r := &runner{root: root, timeout: 5 * time.Minute, binaries: map[string]string{}}
	for _, m := range all {
		if r.binaries[m.pkg] != "" {
			continue
		}
		binary := filepath.Join(dir, fmt.Sprintf("%d.test", len(r.binaries)))
		flags, err := buildFlags(ctx, root, overlay, m)
		if err != nil {
			return nil, err
		}
		c := exec.CommandContext(ctx, "go", slices.Concat([]string{"test", "-c", "-o", binary, "-vet=off"}, flags, []string{"./" + m.pkg})...)
		c.Dir = root
		if out, err := c.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("%w: %w\n%s", errCompile, err, out)
		}
		r.binaries[m.pkg] = binary
	}
	return r, nil
}

// baseline checks that the test of a mutation passes while no mutant is active.
func (r *runner) baseline(ctx context.Context, m mutation) error {
	passed, out, err := r.run(ctx, m, "")
	if err != nil {
		return fmt.Errorf("%w: %s: %w\n%s", errBaseline, m.test, err, out)
	}
	if !passed {
		return fmt.Errorf("%w: %s\n%s", errBaseline, m.test, out)
	}
	return nil
}

// kill runs a mutant's test and returns its output. The error is nil only if that test reported a failure.
func (r *runner) kill(ctx context.Context, m mutation) (string, error) {
	passed, out, err := r.run(ctx, m, m.rule)
	if passed {
		return out, errSurvived
	}
	return out, err
}

// run runs the test of a mutation with the named mutant active. An error means that the test gave no verdict.
func (r *runner) run(ctx context.Context, m mutation, active string) (passed bool, out string, err error) {
	test, env := m.function()
	c := exec.CommandContext(ctx, r.binaries[m.pkg], "-test.v", "-test.failfast", "-test.run=^"+test+"$", "-test.timeout="+r.timeout.String())
	c.Dir = filepath.Join(r.root, m.pkg)
	c.Env = slices.Concat(os.Environ(), env, []string{activeVariable + "=" + active, "AIS_FULL=", "AIS_LONG=", "AIS_BIN=", "AIS_MINIATURE_BIN="})
	raw, err := c.CombinedOutput()
	out = string(raw)
	hasLine := func(prefix string) bool { return strings.Contains("\n"+out, "\n"+prefix) }
	switch {
	case err == nil && strings.Contains(out, "--- SKIP: "+test): // or one of its subtests
		return false, out, errSkipped
	case err == nil && hasLine("--- PASS: "+test+" ("):
		return true, out, nil
	case err == nil:
		return false, out, errMissing
	case hasLine("panic: test timed out"):
		return false, out, errTimeout
	case hasLine("panic: invariant violated: "): // by invariant.Assert
		return false, out, nil
	case c.ProcessState.ExitCode() == 1 && hasLine("--- FAIL: "+test+" ("): // a panic exits with 2
		return false, out, nil
	}
	return false, out, fmt.Errorf("%w: %w", errCrash, err)
}
