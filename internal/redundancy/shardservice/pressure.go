package shardservice

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

const (
	// marginMax bounds the room that waiting writes leave to those of other homes, and to buckets with copies.
	marginMax = 16 << 30
	// holdMax is the longest wait of one write. A gateway holds a request as long, so clients allow for it.
	holdMax = 10 * time.Second
	// reliefPatience is how long writes wait for work that makes no progress. It covers the start of a job and its first set.
	reliefPatience = 45 * time.Second
	pressurePoll   = 100 * time.Millisecond
)

// mainDiskBelow reports whether a main disk of a node with a capacity pool has less room for clients than a limit.
func (s *Service) mainDiskBelow(limit func(usable int64) int64) bool {
	if s.Disks == nil {
		return false
	}
	a := s.Disks.Arrangement()
	return a.Pooled && slices.ContainsFunc(a.Paths, func(p *mountpath.Path) bool {
		inUse := p.Pool() == mountpath.Main && p.State() == mountpath.Enabled && p.Err() == nil
		return inUse && p.Space.Room(space.Client) < limit(p.Space.Total()-p.Space.Reserved())
	})
}

// MainPoolFills implements ec.Needs.Pressed.
func (s *Service) MainPoolFills() bool {
	return s.mainDiskBelow(func(usable int64) int64 { return usable / 2 })
}

func (s *Service) mainPoolShort() bool {
	return s.mainDiskBelow(func(usable int64) int64 { return min(usable/4, marginMax) })
}

// AwaitRoom implements target.Options.AwaitRoom. A write that will be erasure-coded later waits while the main pool is
// nearly full and that work is making room.
//
// Only the home waits. A replica that did so would be reported as failed, and its own keys soon hold up all clients.
func (s *Service) AwaitRoom(ctx context.Context, bucket *ais.Bucket, size int64) error {
	if !s.mainPoolShort() || s.State.View().Policy(bucket).Data == 0 || s.Coding(bucket.ID, size) != nil {
		return nil
	}
	for waited := time.Duration(0); waited < holdMax; waited += pressurePoll {
		if !s.mainPoolShort() || !s.pressure.reliefExpected(time.Now(), s.measureBacklog) {
			return nil
		}
		if waited == 0 {
			s.pressure.held.Add(1)
		}
		if err := flow.Sleep(ctx, pressurePoll); err != nil {
			return ais.Errorf(ais.Canceled, "waiting for room in the main pool: %w", err)
		}
	}
	return nil
}

// work is one of the two steps that make room in the main pool.
type work struct {
	pending bool
	done    int64 // bytes; a rise is progress
}

type backlog struct{ coding, vacuum work }

func (s *Service) measureBacklog() (b backlog) {
	t, err := s.Target()
	if err != nil {
		return b
	}
	for _, store := range t.Stores() {
		stats := store.Stats()
		b.coding.done += stats.PackedBytes
		b.vacuum.done += stats.Reclaimed
		b.vacuum.pending = b.vacuum.pending || len(store.Garbage()) > 0
	}
	view := s.State.View()
	b.coding.pending = slices.ContainsFunc(view.Buckets(), func(bucket *ais.Bucket) bool {
		if view.Policy(bucket).Data == 0 {
			return false
		}
		volumes, _ := t.Packable(bucket.ID, target.AllClosed)
		return volumes > 0
	})
	return b
}

// pressure decides whether waiting for room is of any use.
type pressure struct {
	held atomic.Int64 // writes that have waited

	mu             sync.Mutex
	measured       time.Time
	expected       bool
	coding, vacuum progress
}

// reliefExpected calls measure at most once in pressurePoll.
func (p *pressure) reliefExpected(now time.Time, measure func() backlog) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.Sub(p.measured) > reliefPatience { // what was measured belongs to an earlier shortage
		p.coding = progress{}
		p.vacuum = progress{}
	}
	if now.Sub(p.measured) >= pressurePoll {
		b := measure()
		coding := p.coding.advances(now, b.coding)
		vacuum := p.vacuum.advances(now, b.vacuum)
		p.expected = coding || vacuum
		p.measured = now
	}
	return p.expected
}

// progress follows one kind of work.
type progress struct {
	last  work
	since time.Time // when it became pending, or last got further
}

func (p *progress) advances(now time.Time, w work) bool {
	if !p.last.pending || w.done > p.last.done {
		p.since = now
	}
	p.last = w
	return w.pending && now.Sub(p.since) < reliefPatience
}
