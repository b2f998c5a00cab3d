package shard

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais/internal/disk"
)

// overdueAfter bounds how long a load gives way to older shards. Its reader asks another holder after three seconds.
const overdueAfter = 2 * time.Second

// sweeper loads the shards that background work is waiting for, in passes of about backgroundRun bytes. It takes them
// in the order of writing, which is roughly their order on the disk. The oldest go first, so a node that lags in a
// repair catches up with the others, and then they all ask for neighbours.
type sweeper struct {
	turn chan struct{} // holds a token during a pass

	mu    sync.Mutex
	loads []*load // those that wait, and those of the current pass
}

func newSweeper() *sweeper { return &sweeper{turn: make(chan struct{}, 1)} }

// load is a range that is wanted in the page cache.
type load struct {
	disk.Part
	shard *file
	age   int64 // when the shard was written
	asked time.Time
	done  chan struct{}
}

// load returns when a part of a shard has been loaded. Callers take turns to run the passes.
func (s *sweeper) load(shard *file, written int64, part disk.Part) {
	own := s.add(shard, written, part)
	for !own.ended() {
		select {
		case <-own.done:
		case s.turn <- struct{}{}:
			if !own.ended() {
				s.runPass()
			}
			<-s.turn
		}
	}
}

func (l *load) ended() bool {
	select {
	case <-l.done:
		return true
	default:
		return false
	}
}

// add returns the load of a part. Readers of the same part share one.
func (s *sweeper) add(shard *file, written int64, part disk.Part) *load {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.loads {
		if l.shard == shard && l.Range == part.Range {
			return l
		}
	}
	l := &load{Part: part, shard: shard, age: written, asked: time.Now(), done: make(chan struct{})}
	s.loads = append(s.loads, l)
	return l
}

func (s *sweeper) runPass() {
	s.mu.Lock()
	pass := nextPass(s.loads, time.Now())
	s.mu.Unlock()
	parts := make([]disk.Part, len(pass))
	for i, l := range pass {
		parts[i] = l.Part
	}
	disk.LoadParts(parts)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range pass {
		close(l.done)
	}
	s.loads = slices.DeleteFunc(s.loads, (*load).ended)
}

// nextPass returns the oldest shards, after any that have waited too long.
func nextPass(loads []*load, now time.Time) (pass []*load) {
	rank := func(l *load) int {
		if now.Sub(l.asked) >= overdueAfter {
			return 0
		}
		return 1
	}
	ordered := slices.SortedFunc(slices.Values(loads), func(a, b *load) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.age, b.age), cmp.Compare(a.Off, b.Off))
	})
	var bytes int64
	for _, l := range ordered {
		if bytes >= backgroundRun {
			break
		}
		pass = append(pass, l)
		bytes += l.Size
	}
	return pass
}
