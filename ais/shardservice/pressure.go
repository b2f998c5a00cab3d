package shardservice

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/packing"
)

const (
	// slowMax is the usual bound on a wait. A gateway holds a request as long, so clients allow for it.
	slowMax = 10 * time.Second
	// holdMax is the longest wait. The AWS SDKs give up after a minute.
	holdMax = 50 * time.Second
	// reliefPatience is how long writes wait for work that makes no progress. It covers the start of a job and its first set.
	reliefPatience = 45 * time.Second
	pressurePoll   = 100 * time.Millisecond
)

// AwaitRoom implements target.Options.AwaitRoom. A write that will be erasure-coded later waits while the main pool is
// nearly full and that work is making room. If it makes none, the write may not take the rest from other buckets.
//
// Only the home waits. A replica that did so would be reported as failed, and its own keys soon hold up all clients.
func (s *Service) AwaitRoom(ctx context.Context, bucket *ais.Bucket, size int64) error {
	if !s.mainPool().short() || s.State.View().Policy(bucket).Data == 0 || s.Coding(bucket.ID, size) != nil {
		return nil
	}
	return s.pressure.await(ctx, s.mainPool, s.measureBacklog)
}

// work is one of the two steps that make room.
type work struct {
	pending bool
	done    int64 // bytes; a rise is progress

	unattended bool // no job does it
}

type backlog struct {
	coding, vacuum work
	uncoded        int64 // live bytes of the volumes that coding has yet to visit; one counts for each of its buckets
}

// outlook is what a backlog means for the main pool.
type outlook struct {
	relief  bool // work is making room
	uncoded int64
}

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
	for _, bucket := range view.Buckets() {
		if view.Policy(bucket).Data > 0 {
			_, bytes := t.Packer().Packable(bucket.ID, packing.AllClosed)
			b.uncoded += bytes
		}
	}
	b.coding.pending = b.uncoded > 0
	return b
}

// pressure decides whether waiting for room is of any use.
type pressure struct {
	held atomic.Int64 // writes that have waited

	mu             sync.Mutex
	measured       time.Time
	last           outlook
	coding, vacuum progress
}

// await returns nil once a write is admitted to the main pool.
func (p *pressure) await(ctx context.Context, pool func() mainPool, measure func() backlog) error {
	return p.wait(ctx, errOutrun, func() admission { return pool().admit(p.outlook(time.Now(), measure)) })
}

func errOutrun() error {
	return ais.NounErrorf(ais.Exhausted, ais.NounUpload, "objects arrive faster than they are erasure-coded: try again")
}

// wait returns nil once decide admits a write, and the error of timedOut after holdMax.
func (p *pressure) wait(ctx context.Context, timedOut func() error, decide func() admission) error {
	for waited := time.Duration(0); waited < holdMax; waited += pressurePoll {
		verdict := decide()
		switch {
		case verdict == admitted, verdict == slowed && waited >= slowMax:
			return nil
		case verdict == refused:
			return ais.NounErrorf(ais.Exhausted, ais.NounSpace,
				"erasure coding makes no progress, and the rest of the main pool is kept for other buckets: see 'ais show job ec'")
		case waited == 0:
			p.held.Add(1)
		}
		if err := flow.Sleep(ctx, pressurePoll); err != nil {
			return ais.Errorf(ais.Canceled, "waiting for room: %w", err)
		}
	}
	return timedOut()
}

// outlook calls measure at most once in pressurePoll.
func (p *pressure) outlook(now time.Time, measure func() backlog) outlook {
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
		p.last = outlook{relief: coding || vacuum, uncoded: b.uncoded}
		p.measured = now
	}
	return p.last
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
	patience := reliefPatience
	if w.unattended {
		patience = startPatience
	}
	return w.pending && now.Sub(p.since) < patience
}
