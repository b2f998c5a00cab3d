package integration

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	api "github.com/ais/ais/api/client"
)

// permittedSkips are the tests of iscsi-test-cu that may skip all or part of their work, by name or by suite.
// The program counts a skipped test as passed.
var permittedSkips = []string{
	// Commands and features that are not supported.
	"OrWrite", "WriteAtomic16", "ReadDefectData10", "ReadDefectData12", "MultipathIO", "ModeSense6.Control-SWP",
	// WRITE SAME with a count of zero is refused, as the block limits declare.
	"WriteSame10.ZeroBlocks", "WriteSame10.UnmapUntilEnd", "WriteSame16.ZeroBlocks", "WriteSame16.UnmapUntilEnd",
	// These need physical blocks that are larger than logical ones.
	"CompareAndWrite.InvalidDataOutSize", "WriteSame10.InvalidDataOutSize", "WriteSame16.InvalidDataOutSize",
	"WriteSame10.UnmapUnaligned", "WriteSame16.UnmapUnaligned",
	// This needs a read-only unit, and runs separately on a snapshot.
	"ReadOnly",
}

// TestISCSIConformance runs libiscsi's test suite through a portal.
func TestISCSIConformance(t *testing.T) {
	t.Parallel()
	c := startISCSICluster(t, 1)
	// The tests wait for one synced write after another, so the suites are spread over devices that work at once.
	var shares [4][]string
	for i, suite := range regexp.MustCompile(`(?m)^LINUX\.\w+$`).FindAllString(runISCSIProgram(t, "iscsi-test-cu", "--list"), -1) {
		shares[i%len(shares)] = append(shares[i%len(shares)], suite)
	}
	var urls [len(shares)]string
	for i := range urls {
		urls[i] = c.create(api.DeviceCreate{Name: fmt.Sprint("disk", i), Size: 1 << 30}).URL
	}
	var passed atomic.Int64
	var running sync.WaitGroup
	for i, share := range shares {
		running.Go(func() { passed.Add(int64(runConformance(t, urls[i], strings.Join(share, ","), permittedSkips))) })
	}
	running.Wait()
	if got := passed.Load(); got < 155 {
		t.Errorf("%d tests of the LINUX family passed, want at least 155", got)
	}
	runConformance(t, urls[0], "iSCSI.iSCSIResiduals", nil)

	// On a snapshot, the read-only test may skip nothing but its attempt at ORWRITE.
	snapshot := c.call("POST", "/disk0/snapshots", api.DeviceSnapshotCreate{Name: "frozen"}).Snapshots[0]
	out := runISCSIProgram(t, "iscsi-test-cu", "--dataloss", "--test", "LINUX.ReadOnly", snapshot.URL)
	if passed, _ := judgeConformance(strings.ReplaceAll(out, "    [SKIPPED] ORWRITE is not implemented.\n", ""), nil); passed != 1 {
		t.Errorf("the snapshot is not read-only:\n%s", out)
	}
}

func runConformance(t *testing.T, url, tests string, permitted []string) (passed int) {
	out, err := iscsiProgram(t, "iscsi-test-cu", "--dataloss", "--test", tests, url).CombinedOutput()
	passed, problems := judgeConformance(string(out), permitted)
	for _, problem := range problems {
		t.Error(problem)
	}
	if err != nil || passed == 0 {
		t.Errorf("%s: %d tests passed; %v; end of the output:\n%s", tests, passed, err, out[max(0, len(out)-1000):])
	}
	return passed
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
