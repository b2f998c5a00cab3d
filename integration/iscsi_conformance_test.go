package integration

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais/api"
)

// permittedSkips are the tests of iscsi-test-cu that may skip all or part of their work, by name or by suite.
// The program counts a skipped test as passed.
var permittedSkips = []string{
	"ModeSense6.Control-SWP",   // no mode parameter can be changed
	"MultipathIO",              // multipath is not supported
	"OrWrite", "WriteAtomic16", // optional commands that are not supported
	"ReadDefectData10", "ReadDefectData12", // there is no defect list
	"ReadOnly", // it needs a read-only unit, and runs separately on a snapshot
	// WRITE SAME with a count of zero is refused, as the block limits declare.
	"WriteSame10.ZeroBlocks", "WriteSame10.UnmapUntilEnd", "WriteSame16.ZeroBlocks", "WriteSame16.UnmapUntilEnd",
}

// TestISCSIConformance runs libiscsi's test suite through a portal.
func TestISCSIConformance(t *testing.T) {
	t.Parallel()
	c := startISCSICluster(t, 1)
	d := c.create(api.DeviceCreate{Name: "disk", Size: 1 << 30})
	runConformance(t, d.URL, "LINUX", 155, permittedSkips)
	runConformance(t, d.URL, "iSCSI.iSCSIResiduals", 10, nil)
	snapshot := c.call("POST", "/disk/snapshots", api.DeviceSnapshotCreate{Name: "frozen"}).Snapshots[0]
	runConformance(t, snapshot.URL, "LINUX.ReadOnly", 1, nil)
}

func runConformance(t *testing.T, url, tests string, atLeast int, permitted []string) {
	t.Helper()
	out, err := iscsiProgram(t, "iscsi-test-cu", "--dataloss", "--test", tests, url).CombinedOutput()
	passed, problems := judgeConformance(string(out), permitted)
	for _, problem := range problems {
		t.Error(problem)
	}
	if err != nil || passed < atLeast {
		t.Errorf("%s: %d tests passed, want at least %d; %v; end of the output:\n%s", tests, passed, atLeast, err, out[max(0, len(out)-1000):])
	}
}

// conformanceEntry matches the start of a suite, or a test with its remarks and its verdict.
var conformanceEntry = regexp.MustCompile(`(?s)\nSuite: (\S+)|Test: (\S+) \.\.\.(|.*?\n)(passed|FAILED)`)

// judgeConformance counts the tests that passed. Any remark before a verdict counts as a skip.
func judgeConformance(out string, permitted []string) (passed int, problems []string) {
	var suite string
	for _, m := range conformanceEntry.FindAllStringSubmatch(out, -1) {
		switch name := suite + "." + m[2]; {
		case m[1] != "":
			suite = m[1]
		case m[4] != "passed":
			problems = append(problems, name+" failed: "+strconv.Quote(m[3]))
		case m[3] != "" && !slices.Contains(permitted, name) && !slices.Contains(permitted, suite):
			problems = append(problems, name+" skipped: "+strconv.Quote(m[3]))
		default:
			passed++
		}
	}
	return passed, problems
}

func TestISCSIConformanceCountsSkipsAsProblems(t *testing.T) {
	const out = "\nSuite: A\n  Test: Good ...passed\n  Test: Skips ... [SKIPPED] no\npassed\n  Test: Bad ... [FAILED] no\nFAILED\n" +
		"  Test: Quiet ...FAILED\n    1. here\nSuite: B\n  Test: Skips ... [SKIPPED] no\npassed    [SKIPPED] between suites\n"
	passed, problems := judgeConformance(out, []string{"B"})
	want := `A.Skips skipped: " [SKIPPED] no\n"; A.Bad failed: " [FAILED] no\n"; A.Quiet failed: ""`
	if got := strings.Join(problems, "; "); passed != 2 || got != want {
		t.Errorf("got %d and %s, want 2 and %s", passed, got, want)
	}
}
