//go:build simulation

package thrash

import (
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

// scenario is a schedule that is to be played.
type scenario struct {
	schedule
	name   string // of its log
	source string // the arguments of `make scenarios` that select it; "" if it is stored nowhere
	orders int    // how many it gets, unless the options say otherwise
}

// TestSimulatedFaults plays the schedules in testdata and a few seeds, and requires that they reach every mark and kind of
// fault. The options can ask for more seeds instead, or for one file.
func TestSimulatedFaults(t *testing.T) {
	if text := os.Getenv(childVariable); text != "" {
		playHere(t, text)
	}
	o := readOptions(t)
	c := &campaign{options: o, fired: map[string]int{}, marks: map[string]int{}}
	switch {
	case o.story != "":
		return
	case o.schedule != "":
		c.playAll(t, func(yield func(scenario) bool) { yield(readScenario(t, o.schedule, givenOrders)) })
	case o.count > 0 || o.faults > 0:
		c.playAll(t, seeds(o.seed, c.wantsSeed))
	default:
		c.playAll(t, func(yield func(scenario) bool) {
			for s := range seeds(o.seed, func(played int) bool { return played < seedsInCI }) { // the longest go first
				if !yield(s) {
					return
				}
			}
			storedScenarios(t)(yield)
		})
		c.completeCoverage(t)
	}
	t.Logf("%d faults in %v of CPU time\nsteps: %v\nmarks: %v", c.faults(), c.cpu.Round(time.Second), c.fired, c.marks)
}

// seeds yields the scenarios from a seed on.
func seeds(first uint64, more func(played int) bool) iter.Seq[scenario] {
	return func(yield func(scenario) bool) {
		for played := 0; more(played); played++ {
			seed := first + uint64(played)
			s := scenario{schedule: drawSchedule(seed), name: fmt.Sprint("seed-", seed), source: fmt.Sprintf("SEED=%d COUNT=1", seed), orders: 1}
			if !yield(s) {
				return
			}
		}
	}
}

func storedScenarios(t *testing.T) iter.Seq[scenario] {
	files, err := filepath.Glob("testdata/*.schedule")
	must(err)
	return func(yield func(scenario) bool) {
		for _, file := range files {
			if !yield(readScenario(t, filepath.Join("cli/thrash", file), storedOrders)) {
				return
			}
		}
	}
}

func storedScenario(t *testing.T, name string) scenario {
	return readScenario(t, "cli/thrash/testdata/"+name+".schedule", storedOrders)
}

func readScenario(t *testing.T, file string, orders int) scenario {
	text, err := os.ReadFile(fromRoot(file))
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseSchedule(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	name := strings.TrimSuffix(filepath.Base(file), ".schedule")
	return scenario{schedule: s, name: name, source: "AIS_SCHEDULE=" + shellWord(file), orders: orders}
}

// campaign plays scenarios, and sums up what they have reached.
type campaign struct {
	options options

	mu    sync.Mutex
	fired map[string]int
	marks map[string]int
	cpu   time.Duration
}

func (c *campaign) wantsSeed(played int) bool {
	o := c.options
	return (o.count == 0 || played < o.count) && (o.faults == 0 || c.faults() < o.faults)
}

// playAll plays one scenario on each core. It stops at the first failure, unless a count of seeds was asked for.
func (c *campaign) playAll(t *testing.T, scenarios iter.Seq[scenario]) {
	var players sync.WaitGroup
	defer players.Wait()
	busy := make(chan struct{}, runtime.GOMAXPROCS(0))
	busy <- struct{}{} // the next scenario is chosen only once a core is free for it
	for s := range scenarios {
		for i, o := range c.options.ordersFor(s.name, s.orders) {
			if t.Failed() && c.options.count == 0 {
				return
			}
			trace := s.name
			if i > 0 {
				trace = fmt.Sprint(s.name, ".order-", o)
			}
			players.Go(func() {
				defer func() { <-busy }()
				c.play(t, s, o, trace)
			})
			busy <- struct{}{}
		}
	}
}

func (c *campaign) play(t *testing.T, s scenario, o order, trace string) {
	r := playApart(t.Context(), s.schedule, o)
	t.Logf("%s, order %d: %d nodes, %v simulated in %v of CPU time", s.name, o, s.shape.nodes, r.Simulated.Round(time.Second), r.cpu.Round(100*time.Millisecond))
	keepTrace(t, c.options.traces, trace, r)
	if r.Failure != "" {
		reportFailure(t, s, o, r)
	}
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
