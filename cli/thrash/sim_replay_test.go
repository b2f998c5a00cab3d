//go:build simulation

package thrash

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/test/simulated"
)

// TestSimulationRepeats plays some schedules twice. The second time has other garbage collections, and debug messages.
func TestSimulationRepeats(t *testing.T) {
	options := readOptions(t)
	if !simulated.Replays || options.narrow() || options.faults > 0 {
		return
	}
	orders := options.firstOrder()
	for i, name := range []string{"blackout", "crashes-at-marks", "failovers"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := storedScenario(t, name)
			o := orders.after(i)
			first := playApart(t.Context(), s.schedule, o)
			second := playApart(t.Context(), s.schedule, o, "GOGC=70", debugVariable+"=1")
			if first.Failure != "" {
				reportFailure(t, s, o, first)
			}
			if !strings.Contains(second.log, debugMark) {
				t.Error("the second run has logged no debug message")
			}
			if a, b := firstDifference(withoutDebug(first.log), withoutDebug(second.log)); a != b {
				t.Errorf("two runs under order %d part at\n%s%s", o, a, b)
			}
		})
	}
}

// TestSimulationVariesWithTheOrder guards against a replay that holds only because the order has no effect.
func TestSimulationVariesWithTheOrder(t *testing.T) {
	if options := readOptions(t); options.narrow() || options.faults > 0 {
		return
	}
	s := storedScenario(t, "blackout").schedule
	if playApart(t.Context(), s, 1).log == playApart(t.Context(), s, 3).log {
		t.Error("two orders give the same log")
	}
}

const debugMark = " level=DEBUG "

func withoutDebug(log string) []string {
	lines := slices.Collect(strings.Lines(log))
	return slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, debugMark) })
}

// firstDifference returns two equal texts if there is none.
func firstDifference(a, b []string) (string, string) {
	const end = "the end of the log\n"
	a = append(a, end)
	b = append(b, end)
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return a[i], b[i]
		}
	}
	return end, end
}
