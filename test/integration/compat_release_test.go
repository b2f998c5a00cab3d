package integration

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/test/prereq"
)

// workingTree is the root of the source under test.
const workingTree = "../.."

// releasedCommits returns the commits in .ci/releases, oldest first.
func releasedCommits(t testing.TB) (commits []string) {
	t.Helper()
	for line := range strings.Lines(sourceText(t, workingTree, ".ci/releases")) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			commits = append(commits, line)
		}
	}
	if len(commits) == 0 {
		t.Fatal(".ci/releases lists no release")
	}
	return commits
}

func previousRelease(t testing.TB) (commit string) {
	all := releasedCommits(t)
	return all[len(all)-1]
}

// baseProgram returns the binary that a benchmark compares with: AIS_BASE_BIN, or a build of AIS_BASE_COMMIT or else of commit.
func baseProgram(t testing.TB, commit string) string {
	if bin := os.Getenv("AIS_BASE_BIN"); bin != "" {
		return bin
	}
	return buildSource(t, extractRelease(t, cmp.Or(os.Getenv("AIS_BASE_COMMIT"), commit)))
}

// releaseVersion returns the number that .ci/releases has in the line above a commit.
func releaseVersion(t testing.TB, commit string) string {
	t.Helper()
	m := regexp.MustCompile(`(?m)^# (\d+\.\d+\.\d+)\n` + commit).FindStringSubmatch(sourceText(t, workingTree, ".ci/releases"))
	if m == nil {
		t.Fatalf(".ci/releases has no version above %s", commit)
	}
	return m[1]
}

// forEachRelease runs a subtest with the source directory of the previous release, or at the full size with that of each.
func forEachRelease(t *testing.T, test func(t *testing.T, source string)) {
	for _, commit := range sized([]string{previousRelease(t)}, releasedCommits(t)) {
		t.Run(releaseVersion(t, commit), func(t *testing.T) { test(t, extractRelease(t, commit)) }) // in turn: each cluster needs a core
	}
}

// extractRelease writes the source of a commit to a temporary directory that is named by its hash.
func extractRelease(t testing.TB, commit string) string {
	t.Helper()
	for _, name := range []string{"git", "tar"} {
		if _, err := exec.LookPath(name); err != nil {
			prereq.Missing(t, "the program "+name)
		}
	}
	if out, err := exec.CommandContext(t.Context(), "git", "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
		prereq.Missing(t, "a git clone that contains release "+commit[:7]+" ("+strings.TrimSpace(string(out))+")")
	}
	id := bytes.TrimSpace(outputIn(t, workingTree, "git", "rev-parse", commit+"^{commit}"))
	source := filepath.Join(t.TempDir(), string(id))
	importOK(t, os.Mkdir(source, 0o700))
	archive := source + ".tar"
	outputIn(t, workingTree, "git", "archive", "-o", archive, commit)
	outputIn(t, source, "tar", "-xf", archive)
	return source
}

// buildSource returns the binary of a release, given the directory from extractRelease.
func buildSource(t testing.TB, source string) string {
	t.Helper()
	return buildOnce(t, source, "")
}

// buildOnce builds a release unless bin/_tools/releases/COMMIT has its binary. changes must contain all that makes this
// build differ from the commit.
func buildOnce(t testing.TB, source, changes string, flags ...string) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join(workingTree, "bin", "_tools", "releases", filepath.Base(source)))
	importOK(t, err)
	importOK(t, os.MkdirAll(dir, 0o755))
	// The lock keeps other tests and processes from compiling the same packages meanwhile.
	lock, err := os.Open(dir)
	importOK(t, err)
	defer func() { importOK(t, lock.Close()) }()
	importOK(t, syscall.Flock(int(lock.Fd()), syscall.LOCK_EX))

	bin := filepath.Join(dir, fmt.Sprintf("ais-%.12s", hash([]byte(runtime.Version()+runtime.GOARCH+changes))))
	if _, err := os.Stat(bin); err == nil {
		return bin
	}
	importOK(t, build(source, bin+".partial", flags...))
	importOK(t, os.Rename(bin+".partial", bin))
	return bin
}

// outputIn runs a program in dir and returns its standard output.
func outputIn(t testing.TB, dir, name string, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return out
}

func sourceText(t testing.TB, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// sourceConstant returns the value of an integer constant in a file of a source directory.
func sourceConstant(t testing.TB, source, file, name string) int {
	t.Helper()
	m := regexp.MustCompile(`\b` + name + ` += (\d+)\b`).FindStringSubmatch(sourceText(t, source, file))
	if m == nil {
		t.Fatalf("%s does not define %s", filepath.Join(source, file), name)
	}
	value, err := strconv.Atoi(m[1])
	if err != nil {
		t.Fatal(err)
	}
	return value
}

// findSource returns the first of the paths that a source directory has. Packages have moved between releases.
func findSource(t testing.TB, source string, paths ...string) string {
	t.Helper()
	for _, path := range paths {
		if _, err := os.Stat(filepath.Join(source, path)); err == nil {
			return path
		}
	}
	t.Fatalf("%s has none of %q", source, paths)
	return ""
}

func commandLevel(t testing.TB, source string) int {
	const untilRelease4 = "control/level.go"
	file := findSource(t, source, "cmap/feature/levels.go", "internal/cluster/feature/levels.go", untilRelease4)
	if file == untilRelease4 {
		return sourceConstant(t, source, file, "Level")
	}
	return sourceConstant(t, source, file, "Newest")
}

func indexVersion(t testing.TB, source string) int {
	file := findSource(t, source, "mountpath/volume/index.go", "volume/index.go")
	return sourceConstant(t, source, file, "indexVersion")
}

// startFleetOf starts a cluster that runs the given binary and waits until its map is settled.
// The functions can change each node before it starts.
func startFleetOf(t *testing.T, bin string, count int, prepare ...func(*node)) *fleet {
	t.Helper()
	f := &fleet{t: t, whole: t, ids: map[*node]string{}}
	for range count {
		n := f.layOut()
		n.bin = bin
		for _, change := range prepare {
			change(n)
		}
	}
	f.nodes[0].start()
	f.begin(f.nodes[1:]...)
	f.know()
	f.agree(compatWait)
	f.awaitVoters(compatWait, f.nodes[0], count)
	f.awaitSettled(compatWait)
	return f
}
