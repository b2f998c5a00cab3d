package integration

import (
	"bytes"
	"context"
	"flag"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/internal/flow"
)

// long reports whether the long forms were asked for.
func long() bool { return os.Getenv("AIS_LONG") != "" }

// full reports whether the tests have at least their full size. Benchmarks always do.
func full() bool {
	return os.Getenv("AIS_FULL") != "" || long() || flag.Lookup("test.bench").Value.String() != ""
}

// sized returns the first value at the default size, and otherwise the second.
func sized[T any](byDefault, atFullSize T) T {
	if full() {
		return atFullSize
	}
	return byDefault
}

// thinned returns every n-th element at the default size, and otherwise all.
func thinned[T any](all []T, n int) (some []T) {
	for i := 0; i < len(all); i += sized(n, 1) {
		some = append(some, all[i])
	}
	return some
}

// aloneIfFull is t.Parallel for a test that loads the machine heavily at the full size.
func aloneIfFull(t *testing.T) {
	if !full() {
		t.Parallel()
	}
}

// useRealBuild makes a new node run as in production at any size: the real build, on all cores and on a disk.
func (n *node) useRealBuild(owner testing.TB) {
	dir, err := os.MkdirTemp(diskDir, "ais-node")
	importOK(owner, err)
	owner.Cleanup(func() {
		n.kill()
		importOK(owner, os.RemoveAll(dir))
	})
	n.dir = dir
	n.bin = realProgram
	n.env = append(n.env, "GOMAXPROCS=", "GOGC=")
}

// startRealFleet is startFleet with useRealBuild for all nodes, including later ones.
func startRealFleet(t testing.TB, count int, args ...string) *fleet {
	t.Helper()
	f := &fleet{t: t, whole: t, ids: map[*node]string{}, realBuild: true}
	f.form(count, args...)
	f.awaitSettled(hangMax) // on a busy machine, the takeover of all slots can outlast a request
	return f
}

// startFleetWithAllSlots is startFleet with the real build for all nodes, including later ones. It is for tests that
// need an even placement, and not the machine's cores and disk.
func startFleetWithAllSlots(t testing.TB, count int, args ...string) *fleet {
	t.Helper()
	f := &fleet{t: t, whole: t, ids: map[*node]string{}, bin: realProgram}
	f.form(count, args...)
	f.awaitSettled(hangMax)
	return f
}

// cli returns the build of the working tree that has the node's slot count.
func (n *node) cli() string {
	if n.bin == "" || n.bin == program {
		return program
	}
	return realProgram
}

// childTest prepares a process that runs only this top-level test, or its selected subtests.
func childTest(t *testing.T) *exec.Cmd {
	_, subtests, _ := strings.Cut(flag.Lookup("test.run").Value.String(), "/")
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.run=^"+t.Name()+"$/"+subtests, "-test.v")
	cmd.Env = append(os.Environ(), "AIS_BIN="+realProgram, "AIS_MINIATURE_BIN="+program, "AIS_CHILD_TEST=1")
	return cmd
}

// withFUSE runs a test that mounts FUSE file systems in its own process and mount namespace. The processes that other
// tests start would otherwise close its open files a second time, and keep its mounts alive.
func withFUSE(t *testing.T, test func(*testing.T)) {
	requireFUSE(t)
	if os.Getenv("AIS_CHILD_TEST") != "" {
		test(t)
		return
	}
	aloneIfFull(t)
	cmd := childTest(t)
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	out, err := cmd.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name())) {
		t.Fatalf("in its own process: %v\n%s", err, out)
	}
}

// pace is called between the rounds of a background load, which would otherwise take all idle CPU while its test waits.
// It reports whether the load goes on.
func pace(ctx context.Context) bool {
	if full() {
		return ctx.Err() == nil
	}
	return flow.Sleep(ctx, 100*time.Millisecond) == nil
}
