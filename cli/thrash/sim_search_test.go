//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/ais/ais/internal/resources"
)

const (
	firstSeedOfSearch = 1000
	scenarioBytes     = 2 << 30 // of memory, for the largest cluster
)

// TestSimulatedSearch is `make search`. It plays fresh seeds until it is interrupted, and keeps all that it finds in a directory.
func TestSimulatedSearch(t *testing.T) {
	dir := os.Getenv("AIS_SEARCH")
	if dir == "" {
		return
	}
	part, err := parsePart(os.Getenv("AIS_PART"))
	if err != nil {
		t.Fatal(err)
	}
	s := &search{t: t, options: readOptions(t), commit: builtFrom()}
	lock, err := lockJournal(fromRoot(dir))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { must(lock.Close()) }()
	if s.journal, err = openJournal(fromRoot(dir)); err != nil {
		t.Fatal(err)
	}
	must(s.journal.writeReport()) // journals may have been concatenated
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	s.run(ctx, part, uint64(number(t, "AIS_SEED", 0, firstSeedOfSearch)))
	_, _ = fmt.Fprint(os.Stdout, s.journal.report())
}

// part is the share of the seeds that one machine plays: those that leave index-1 when divided by count.
type part struct{ index, count uint64 }

func parsePart(text string) (part, error) {
	p := part{index: 1, count: 1}
	if text == "" {
		return p, nil
	}
	_, err := fmt.Sscanf(text, "%d/%d", &p.index, &p.count)
	if err != nil || p.index < 1 || p.index > p.count || fmt.Sprintf("%d/%d", p.index, p.count) != text {
		return p, fmt.Errorf("PART is %q: want a form such as 2/4", text)
	}
	return p, nil
}

func (p part) has(seed uint64) bool { return seed%p.count == p.index-1 }

type search struct {
	t       *testing.T
	options options
	commit  string
	journal *journal

	shortening sync.Map // has the groups of which a failure is being shortened
}

// run plays the seeds of a part that the journal lacks, one on each core.
func (s *search) run(ctx context.Context, p part, first uint64) {
	var players sync.WaitGroup
	defer players.Wait()
	busy := make(chan struct{}, max(min(int64(runtime.GOMAXPROCS(0)), resources.Memory()/scenarioBytes), 1))
	begun := 0
	for seed := first; s.options.count == 0 || begun < s.options.count; seed++ {
		if !p.has(seed) || s.journal.has(seed) {
			continue
		}
		select {
		case busy <- struct{}{}:
		case <-ctx.Done():
			return
		}
		begun++
		players.Go(func() {
			defer func() { <-busy }()
			s.play(ctx, seed)
		})
	}
}

func (s *search) play(ctx context.Context, seed uint64) {
	drawn := drawSchedule(seed)
	o := order(1).after(int(seed))
	r := playApart(ctx, drawn, o)
	if strings.HasPrefix(r.Failure, "crashed: signal: killed") { // it is the seed's fault only if that recurs
		r = playApart(ctx, drawn, o)
	}
	if ctx.Err() != nil || interrupted(r) {
		return // the next search plays it again
	}
	entry := played{Seed: seed, Order: o, Commit: s.commit, Failure: r.Failure, CPUSeconds: r.cpu.Seconds(),
		Features: drawn.shape.features(), Fired: r.Fired, Marks: r.Marks}
	dir := s.journal.failureDir(seed)
	if r.Failure == "" {
		_, _ = fmt.Fprintf(os.Stdout, "seed %d has passed in %.0f s of CPU time\n", seed, entry.CPUSeconds)
		must(s.journal.add(entry))
		return
	}
	source := keepSchedule(s.t, dir, "first", drawn, r)
	keepAccount(s.t, dir, "first", r, source, o)
	must(s.journal.add(entry))
	s.t.Errorf("seed %d: %s\nIt is kept in %s.", seed, r.Failure, dir)

	group := groupOf(r.Failure)
	if _, taken := s.shortening.LoadOrStore(group, true); taken || s.journal.shortened(group) != "" {
		return
	}
	short, o, r := shortenFailure(ctx, s.t, drawn, o, r)
	if len(short.steps) < len(drawn.steps) {
		keepAccount(s.t, dir, "short", r, keepSchedule(s.t, dir, "short", short, r), o)
		must(s.journal.writeReport())
	}
}

// interrupted reports whether Ctrl-C has reached a scenario, which may happen before it reaches the search.
func interrupted(r result) bool {
	return strings.HasPrefix(r.Failure, "crashed: signal: interrupt") || strings.HasPrefix(r.Failure, "crashed: signal: terminated")
}

// keepAccount writes NAME.txt, which has the failure, the commit, and the command that repeats it.
func keepAccount(t *testing.T, dir, name string, r result, source string, o order) {
	must(os.WriteFile(filepath.Join(dir, name+".txt"), []byte(r.Failure+"\n"+howToRepeat(t, source, o)+"\n"), 0o644))
}

func TestSimulationDividesASearch(t *testing.T) {
	var owners []int
	for i, text := range []string{"1/3", "2/3", "3/3"} {
		p, err := parsePart(text)
		must(err)
		for seed := range uint64(6) {
			if p.has(seed) {
				owners = append(owners, i*10+int(seed))
			}
		}
	}
	if want := []int{0, 3, 11, 14, 22, 25}; !slices.Equal(owners, want) {
		t.Errorf("got the parts and seeds %v, want %v", owners, want)
	}
	for _, text := range []string{"0/3", "4/3", "1/0", "2", "1/2/3", "one"} {
		if _, err := parsePart(text); err == nil {
			t.Errorf("PART=%s is accepted", text)
		}
	}
}
