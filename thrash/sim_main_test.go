//go:build simulation

package thrash

import (
	"cmp"
	"context"
	"fmt"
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

// TestSimulatedFaults plays the scenarios from AIS_SEED on, until AIS_FAULTS faults have fired, a fifth of them on disks.
func TestSimulatedFaults(t *testing.T) {
	if text := os.Getenv(childVariable); text != "" {
		playHere(t, text)
	}
	c := campaign{seed: uint64(number(t, "AIS_SEED", 1)), wanted: number(t, "AIS_FAULTS", 500), fired: map[string]int{}}
	var players sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		players.Go(func() {
			for seed, more := c.next(); more && !t.Failed(); seed, more = c.next() {
				s := drawSchedule(seed)
				r := playApart(t.Context(), s)
				t.Logf("seed %d: %d nodes, %v simulated in %v of CPU time; %s", seed, s.shape.nodes, r.Simulated.Round(time.Second), r.cpu.Round(100*time.Millisecond), c.add(r))
				reportFailure(t, s, r)
			}
		})
	}
	players.Wait()
	t.Logf("steps by kind: %v", c.fired)
}

// TestSimulatedSchedules plays each schedule in testdata once. With AIS_SCHEDULE, it plays that file until it fails.
func TestSimulatedSchedules(t *testing.T) {
	files, err := filepath.Glob("testdata/*.schedule")
	must(err)
	tries := 1
	if file := os.Getenv("AIS_SCHEDULE"); file != "" {
		files = []string{file}
		tries = replayTries
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			s, err := parseSchedule(string(text))
			if err != nil {
				t.Fatal(err)
			}
			for try := 0; try < tries && !t.Failed(); try++ {
				r := playApart(t.Context(), s)
				t.Logf("%v of CPU time", r.cpu.Round(10*time.Millisecond))
				reportFailure(t, s, r)
			}
		})
	}
}

func number(t *testing.T, variable string, otherwise int) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(variable), strconv.Itoa(otherwise)))
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	return n
}

// reportFailure prints a shortened schedule, and keeps it in a directory with the log of its last failure.
func reportFailure(t *testing.T, s schedule, failed result) {
	if failed.Failure == "" {
		return
	}
	dir, err := os.MkdirTemp("", "ais-scenario-")
	must(err)
	must(os.WriteFile(filepath.Join(dir, "first-log"), []byte(failed.log), 0o600))
	must(os.WriteFile(filepath.Join(dir, "first-schedule"), []byte(s.String()), 0o600))
	events := regexp.MustCompile(`(?m)^.* == .*\n`).FindAllString(failed.log, 1000)
	t.Errorf("seed %d: %s\nlogs are in %s\n%s", s.shape.seed, failed.Failure, dir, strings.Join(events, ""))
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

// campaign hands out seeds until enough faults have fired.
type campaign struct {
	wanted int

	mu         sync.Mutex
	seed       uint64
	fired      map[string]int
	faults     int
	diskFaults int
}

func (c *campaign) next() (seed uint64, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seed++
	return c.seed - 1, c.faults < c.wanted || c.diskFaults < c.wanted/5
}

func (c *campaign) add(r result) (progress string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, count := range r.Fired {
		c.fired[name] += count
		class := kindNamed(name).class
		if class != classCheck {
			c.faults += count
		}
		if class == classDisk {
			c.diskFaults += count
		}
	}
	return fmt.Sprintf("%d faults so far, %d of them on disks", c.faults, c.diskFaults)
}
