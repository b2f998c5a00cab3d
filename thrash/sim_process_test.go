//go:build simulation

package thrash

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"runtime/pprof"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/testing/simulated"
)

// Each scenario has a process of its own. A panic or a hang of a node is then a failure that can be shortened like any other.

const (
	childVariable = "AIS_PLAY" // holds the schedule
	resultPrefix  = "RESULT "
	hangsAfter    = 10 * time.Minute // of real time
	spinsAfter    = 30 * time.Second // of CPU time
)

// result is what came of a scenario.
type result struct {
	Failure   string         // "" if it has passed
	Fired     map[string]int // steps by kind
	Marks     map[string]int
	Simulated time.Duration

	log string
	cpu time.Duration
}

// playApart runs a scenario in a new process.
func playApart(ctx context.Context, s schedule) (r result) {
	child := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestSimulatedFaults$", "-test.timeout="+hangsAfter.String())
	child.Env = append(os.Environ(), childVariable+"="+s.String(), "GOMAXPROCS=1", "GOGC=300", "GODEBUG=tlsmlkem=0,madvdontneed=0,gcshrinkstackoff=1")
	out, err := child.CombinedOutput()
	log, encoded, _ := bytes.Cut(out, []byte("\n"+resultPrefix))
	encoded, _, _ = bytes.Cut(encoded, []byte("\n"))
	if err != nil || json.Unmarshal(encoded, &r) != nil {
		r.Failure = fmt.Sprintf("crashed: %v: %s", err, regexp.MustCompile(`(?m)^(panic|fatal error): .*`).Find(log))
	}
	r.log = string(log)
	if state := child.ProcessState; state != nil {
		r.cpu = state.UserTime() + state.SystemTime()
	}
	return r
}

// playHere runs a scenario, prints its result, and ends the process with the nodes in it.
func playHere(t *testing.T, text string) {
	s, err := parseSchedule(text)
	must(err)
	must(simulated.WaitForMutexesDurably())
	new(fasthttp.ResponseHeader).Header() // starts a goroutine that ticks for ever, which must be outside the bubble
	startProfile(s.shape.seed)
	done := make(chan result)
	var progress atomic.Int64
	go reportAndExit(done, &progress)
	synctest.Test(t, func(t *testing.T) {
		must(flow.Sleep(t.Context(), time.Until(time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC))))
		w := newWorld(t.Context(), s.shape, os.Stdout)
		w.progress = &progress
		w.play(s.steps)
		done <- w.result()
		<-done // stops the clock, because the channel is from outside the bubble
	})
}

// startProfile writes a CPU profile to the directory AIS_PROFILE, if that is set.
func startProfile(seed uint64) {
	dir := os.Getenv("AIS_PROFILE")
	if dir == "" {
		return
	}
	file, err := os.Create(filepath.Join(dir, fmt.Sprint(seed, ".pprof")))
	must(err)
	must(pprof.StartCPUProfile(file))
}

// reportAndExit waits outside the bubble. A goroutine that never waits stops the simulated clock, which is a failure too.
func reportAndExit(done <-chan result, progress *atomic.Int64) {
	var seen int64
	var seenAt time.Duration
	for {
		select {
		case r := <-done:
			encoded, err := json.Marshal(r)
			must(err)
			_, _ = fmt.Fprintf(os.Stdout, "\n%s%s\n", resultPrefix, encoded)
			pprof.StopCPUProfile()
			os.Exit(0)
		case <-time.After(time.Second):
		}
		if progress.Load() != seen {
			seen = progress.Load()
			seenAt = cpuUsed()
		} else if cpuUsed()-seenAt > spinsAfter {
			debug.SetTraceback("all")
			panic("the scenario makes no progress")
		}
	}
}

func cpuUsed() time.Duration {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano())
}

func (w *world) result() result {
	report := w.ledger.finish()
	r := result{Fired: map[string]int{}, Marks: w.checker.marks(), Simulated: time.Duration(w.now())}
	for kind, count := range report.Faults {
		r.Fired[kind] = count.Done
	}
	if report.Failed() {
		first := report.Violations[0]
		r.Failure = fmt.Sprintf("%s: %s", first.Kind, first.Message)
	}
	return r
}
