package volume

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

const (
	// measureEvery is how often the debt is measured while vacuum works.
	measureEvery = 100 * time.Millisecond
	// measurePause is the least pause for each volume that is due, so that a backlog does not make vacuum dearer.
	measurePause = 50 * time.Microsecond
	// tidyEvery is how often open volumes are closed for as little as worthSealing of garbage.
	tidyEvery = time.Minute
	// writersRecent is how long a store counts as being written to.
	writersRecent = 2 * time.Second
)

// vacuumState belongs to the vacuum's goroutine, except for large, wake, throttle, tombs and hurried.
type vacuumState struct {
	// The cold lanes, into which vacuum writes.
	small *file
	large largeLane
	group files.Group

	wake     chan struct{}
	debt     debt
	class    disktime.Class // of its reads and writes
	throttle throttle
	tombs    atomic.Pointer[tombCensus]

	measured time.Time
	weighed  int       // volumes, at that time
	live     int64     // bytes, including those in coded sets
	emptied  int64     // bytes at the end of the current volume that wait for its truncation
	written  time.Time // when clients were last seen to write

	removals []removal // the committer adds to them while vacuum waits for it

	remains remains
	hurried atomic.Int32 // requested vacuums under way, during which no file waits
	spent   int64        // see awake

	tidied    time.Time
	compacted int64 // counters.vacuumed when the index was last considered for a compaction
}

// tend is the upkeep between two volumes.
func (c *vacuumState) tend(ctx context.Context, s *Store) error {
	c.small = s.unlessEnding(c.small)
	c.measure(s)
	if time.Since(c.tidied) < tidyEvery {
		return nil
	}
	c.tidied = time.Now()
	if _, err := c.census(ctx, s, tidyEvery/2); err != nil {
		return err
	}
	rules := s.rules()
	all, _ := s.weigh(&rules)
	s.endAll(s.filesOf(rules.toClose(all, worthSealing)))
	if vacuumed := s.counters.vacuumed.Load(); vacuumed != c.compacted && time.Since(c.written) >= tidyEvery {
		if err := NewSweep(s).compactIndex(ctx); !ais.IsKind(err, ais.Exhausted) {
			c.compacted = vacuumed
			return err
		}
	}
	return nil
}

// measure sets the pace of writers by the debt, and closes the open volumes with much garbage.
func (c *vacuumState) measure(s *Store) {
	if time.Since(c.measured) < max(measureEvery, time.Duration(c.weighed)*measurePause) {
		return
	}
	if c.measured = time.Now(); c.throttle.written.Swap(false) {
		c.written = c.measured
	}
	rules := s.rules()
	all, dead := s.weigh(&rules)
	dead += c.emptied
	for _, w := range all {
		if w.last <= rules.oldest && !w.resting {
			dead += w.dead
		}
	}
	c.weighed = len(all)
	stats := s.Stats()
	c.live = stats.Live + stats.PackedBytes
	c.debt = debtOf(dead, c.live, s.config.Load().VacuumGarbage)
	c.throttle.setPrice(c.debt.price())
	s.endAll(s.filesOf(rules.toClose(all, rules.closeAt(c.live))))
}

// outrun reports whether clients are writing to a disk that is in debt.
func (c *vacuumState) outrun() bool { return c.debt > 0 && time.Since(c.written) < writersRecent }

// stop ends the work on a volume.
func (c *vacuumState) stop(s *Store) {
	c.throttle.lift()
	c.emptied = 0
	c.measure(s)
}

// review prepares the next step. Vacuum is upkeep, unless clients are about to wait for the space.
func (c *vacuumState) review(s *Store) {
	c.measure(s)
	c.small = s.unlessEnding(c.small)
	c.class = disktime.Upkeep
	if c.debt.urgent() || s.space.Free() < 3*s.space.Reserved() {
		c.class = disktime.Client
	}
}
