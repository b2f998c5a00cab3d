package integration

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// TestMain sets these before any test runs.
var (
	// realProgram is the build that users run.
	realProgram string
	// program is what a test runs unless it names a build: the miniature one, or realProgram at the full size.
	program string
	// diskDir is the machine's temporary directory. t.TempDir may be in memory instead.
	diskDir string
)

func TestMain(m *testing.M) {
	flag.Parse()
	if err := run(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run prepares and runs the tests. Package testing exits with their result.
func run(m *testing.M) error {
	diskDir = os.TempDir()
	// A bundle of the machine's own confuses clients that speak plain HTTP.
	if err := errors.Join(os.Unsetenv("AWS_CA_BUNDLE"), buildPrograms()); err != nil {
		return err
	}
	if full() {
		m.Run()
		return nil
	}
	dir, err := os.MkdirTemp(fastestTempDir(), "ais")
	if err != nil {
		return err
	}
	if err := errors.Join(os.Setenv("TMPDIR", dir), raiseParallelism(), relaxTimers()); err != nil {
		return err
	}
	debug.SetGCPercent(400) // the heap is small, and request bodies turn it over quickly
	m.Run()
	return os.RemoveAll(dir)
}

// raiseParallelism changes the default of -parallel, because a test mostly waits for leases, elections and jobs.
func raiseParallelism() error {
	const name = "test.parallel"
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	if given {
		return nil
	}
	const testsPerCore, testsMax = 2, 16
	return flag.Set(name, strconv.Itoa(min(testsPerCore*runtime.GOMAXPROCS(0), testsMax)))
}

// relaxTimers lets the kernel delay the timers of this process and of all that it starts. The monitor thread of a Go
// program otherwise wakes every 20 microseconds while the program runs or waits for a core, which takes a tenth of its CPU time.
func relaxTimers() error {
	const slack = 2 * time.Millisecond
	_, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(slack.Nanoseconds()), 0)
	if errno == 0 || errno == syscall.ENOTSUP { // a build with cgo cannot reach all its threads, and is only slower
		return nil
	}
	return fmt.Errorf("set the timer slack: %w", errno)
}

// fastestTempDir prefers memory: on a disk, the syncs of all clusters wait for each other.
func fastestTempDir() string {
	const memory, neededBytes = "/dev/shm", 7 << 30
	var fs unix.Statfs_t
	if os.Getenv("TMPDIR") != "" || unix.Statfs(memory, &fs) != nil {
		return os.TempDir()
	}
	if fs.Flags&(unix.ST_NOEXEC|unix.ST_RDONLY) != 0 || int64(fs.Bavail)*fs.Bsize < neededBytes {
		return os.TempDir()
	}
	return memory
}

func buildPrograms() (err error) {
	realProgram = os.Getenv("AIS_BIN")
	program = cmp.Or(os.Getenv("AIS_MINIATURE_BIN"), realProgram)
	if realProgram == "" {
		realProgram, err = buildWorkingTree("ais")
		if err != nil {
			return err
		}
	}
	if full() {
		program = realProgram
	}
	if program == "" {
		program, err = buildWorkingTree("ais-miniature", "-tags=miniature")
	}
	return err
}

// buildWorkingTree builds bin/_test/NAME. The file stays, so that go build does not link an unchanged program again.
func buildWorkingTree(name string, flags ...string) (string, error) {
	bin, err := filepath.Abs(filepath.Join(workingTree, "bin", "_test", name))
	if err != nil {
		return "", err
	}
	return bin, build(workingTree, bin, flags...)
}

// build builds ais from a source directory. With -trimpath, unchanged packages come from the build cache.
func build(source, bin string, flags ...string) error {
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", bin}
	cmd := exec.Command("go", slices.Concat(args, flags, []string{"./cmd/ais"})...)
	cmd.Dir = source
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}
	return nil
}
