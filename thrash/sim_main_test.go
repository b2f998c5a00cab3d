//go:build simulation

package thrash

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// seedsInCI is how many random scenarios follow the stored ones.
const seedsInCI = 4

// TestSimulatedFaults plays the schedules in testdata and a few seeds, and requires that they reach every mark and kind of
// fault. With AIS_FAULTS it plays seeds until that many faults have fired, and with AIS_SCHEDULE one file until it fails.
func TestSimulatedFaults(t *testing.T) {
	if text := os.Getenv(childVariable); text != "" {
		playHere(t, text)
	}
	c := &campaign{fired: map[string]int{}, marks: map[string]int{}}
	first := uint64(number(t, "AIS_SEED", 1))
	switch file := os.Getenv("AIS_SCHEDULE"); {
	case file != "":
		s := readSchedule(t, file)
		for try := 0; try < replayTries && !t.Failed(); try++ {
			c.play(t, filepath.Base(file), s)
		}
	case os.Getenv("AIS_FAULTS") != "":
		wanted := number(t, "AIS_FAULTS", 0)
		if wanted < 1 {
			t.Fatalf("AIS_FAULTS is %d, so no seed would run: want at least 1", wanted)
		}
		c.playAll(t, seeds(first, func(uint64) bool { return c.faults() < wanted }))
	default:
		c.playAll(t, storedSchedules(t))
		c.playAll(t, seeds(first, func(seed uint64) bool { return seed < first+seedsInCI }))
		c.completeCoverage(t)
	}
	t.Logf("%d faults in %v of CPU time\nsteps: %v\nmarks: %v", c.faults(), c.cpu.Round(time.Second), c.fired, c.marks)
}

// seeds yields the scenarios from a seed on, with their names.
func seeds(first uint64, more func(seed uint64) bool) iter.Seq2[string, schedule] {
	return func(yield func(string, schedule) bool) {
		for seed := first; more(seed); seed++ {
			if !yield(fmt.Sprint("seed ", seed), drawSchedule(seed)) {
				return
			}
		}
	}
}

func storedSchedules(t *testing.T) iter.Seq2[string, schedule] {
	files, err := filepath.Glob("testdata/*.schedule")
	must(err)
	all := map[string]schedule{}
	for _, file := range files {
		all[filepath.Base(file)] = readSchedule(t, file)
	}
	return maps.All(all)
}

func readSchedule(t *testing.T, file string) schedule {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseSchedule(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return s
}

func number(t *testing.T, variable string, otherwise int) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(variable), strconv.Itoa(otherwise)))
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	return n
}

// reportFailure prints a shortened schedule, and keeps it in a directory with the log of its last failure.
func reportFailure(t *testing.T, name string, s schedule, failed result) {
	if failed.Failure == "" {
		return
	}
	dir, err := os.MkdirTemp("", "ais-scenario-")
	must(err)
	must(os.WriteFile(filepath.Join(dir, "first-log"), []byte(failed.log), 0o600))
	must(os.WriteFile(filepath.Join(dir, "first-schedule"), []byte(s.String()), 0o600))
	events := regexp.MustCompile(`(?m)^.* == .*\n`).FindAllString(failed.log, 1000)
	t.Errorf("%s: %s\nlogs are in %s\n%s", name, failed.Failure, dir, strings.Join(events, ""))
	limit := time.Duration(number(t, "AIS_SHORTEN", shortenSeconds)) * time.Second
	if limit == 0 {
		return
	}
	search, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	kind := regexp.MustCompile(`^[^:]*(: waited [^:]*)?`).FindString(failed.Failure)
	short, confirmed := shorten(search, s, func(s schedule) bool {
		r := playApart(t.Context(), s)
		same := strings.HasPrefix(r.Failure, kind)
		if same {
			failed = r
		}
		return same
	})
	must(os.WriteFile(filepath.Join(dir, "schedule"), []byte(short.String()), 0o600))
	must(os.WriteFile(filepath.Join(dir, "log"), []byte(failed.log), 0o600))
	t.Logf("%s\nschedule and log are in %s; failed again within %d tries: %t\n%v", failed.Failure, dir, replayTries, confirmed, short)
}

// campaign plays scenarios, and sums up what they have reached.
type campaign struct {
	mu    sync.Mutex
	fired map[string]int
	marks map[string]int
	cpu   time.Duration
}

// playAll plays one scenario on each core, up to the first failure.
func (c *campaign) playAll(t *testing.T, scenarios iter.Seq2[string, schedule]) {
	var players sync.WaitGroup
	defer players.Wait()
	busy := make(chan struct{}, runtime.GOMAXPROCS(0))
	for name, s := range scenarios {
		busy <- struct{}{}
		if t.Failed() {
			return
		}
		players.Go(func() {
			defer func() { <-busy }()
			c.play(t, name, s)
		})
	}
}

func (c *campaign) play(t *testing.T, name string, s schedule) {
	r := playApart(t.Context(), s)
	t.Logf("%s: %d nodes, %v simulated in %v of CPU time", name, s.shape.nodes, r.Simulated.Round(time.Second), r.cpu.Round(100*time.Millisecond))
	reportFailure(t, name, s, r)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cpu += r.cpu
	for kind, count := range r.Fired {
		c.fired[kind] += count
	}
	for mark, count := range r.Marks {
		c.marks[mark] += count
	}
}

func (c *campaign) faults() (count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, fired := range c.fired {
		if kindNamed(name).class != classCheck {
			count += fired
		}
	}
	return count
}
