package integration

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais/internal/testing/prereq"
)

// workingTree is the root of the source under test.
const workingTree = ".."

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

// forEachRelease runs a subtest with the source directory of each release.
func forEachRelease(t *testing.T, test func(t *testing.T, source string)) {
	for _, commit := range releasedCommits(t) {
		t.Run(commit[:7], func(t *testing.T) { test(t, extractRelease(t, commit)) })
	}
}

// extractRelease writes the source of a commit to a temporary directory.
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
	source, archive := t.TempDir(), filepath.Join(t.TempDir(), "release.tar")
	outputIn(t, workingTree, "git", "archive", "-o", archive, commit)
	outputIn(t, source, "tar", "-xf", archive)
	return source
}

// buildSource builds ais from a source directory. With -trimpath, unchanged packages come from the build cache.
func buildSource(t testing.TB, source string, flags ...string) string {
	t.Helper()
	bin := filepath.Join(t.TempDir(), "ais")
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", bin}
	outputIn(t, source, "go", slices.Concat(args, flags, []string{"./cmd/ais"})...)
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
		n.start()
	}
	f.know()
	f.agree(compatWait)
	f.awaitVoters(compatWait, f.nodes[0], count)
	f.awaitSettled(compatWait)
	return f
}
