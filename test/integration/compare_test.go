package integration

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/ais/ais/test/testport"
)

// TestBenchCompare is `make compare` with ais alone.
func TestBenchCompare(t *testing.T) {
	aloneIfFull(t)
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), program, "bench", "compare", "--systems", "ais1,aisecplain3,ais1x4", "--rows", "get-4KiB,list,put-1MiB",
		"--rounds", "1", "--duration", "100ms", "--chart", "chart.svg", "--port", strconv.Itoa(testport.Take(t, 30)))
	cmd.Dir, cmd.Env, cmd.Stderr = dir, environment(), t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	measured := regexp.MustCompile(`(?m)^\| (GET 4 KiB|LIST 1,000 keys|PUT 1 MiB) \| (ais1|aisecplain3|ais1x4) \| [0-9]`)
	if got := len(measured.FindAll(out, -1)); got != 9 {
		t.Errorf("got %d measured rows, want 9:\n%s", got, out)
	}
	left, err := os.ReadDir(dir)
	if err != nil || len(left) != 1 || left[0].Name() != "chart.svg" {
		t.Errorf("%s holds %v (%v), want only the chart", filepath.Base(dir), left, err)
	}
}
