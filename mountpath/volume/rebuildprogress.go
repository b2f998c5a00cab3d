package volume

import (
	"context"
	"sync/atomic"

	"github.com/ais/ais"
)

// The passes of a replay, in order.
const (
	passSurvey = iota
	passLists
	passExtents
	passEntries
	passes
)

// Progress tells how far one call of Open has come. Any goroutine may read it meanwhile.
type Progress struct {
	rebuilds atomic.Bool
	queued   atomic.Bool
	percent  atomic.Int64
	steps    atomic.Int64
}

// Rebuilds reports whether Open has begun to rebuild the index, or is Queued for that.
func (p *Progress) Rebuilds() bool { return p.rebuilds.Load() }

// Queued reports whether the rebuild waits for the memory that others use.
func (p *Progress) Queued() bool { return p.queued.Load() }

// Percent estimates how much is done. It stays below 100.
func (p *Progress) Percent() int { return int(p.percent.Load()) }

// Steps grows with every volume, record and row that Open reads. A resumed rebuild adds the steps that it has kept.
func (p *Progress) Steps() int64 { return p.steps.Load() }

func (p *Progress) step() { p.steps.Add(1) }

// reach is a step that has done a part of a pass.
func (p *Progress) reach(pass int, done, total int64) {
	p.step()
	p.percent.Store(min(99, (100*int64(pass)+100*done/max(total, 1))/passes))
}

// rebuildIndexBytes is the index memory of a node for each rebuild that may run at the same time. It is a quarter of the
// node's budget, so a rebuild has a GiB of that budget behind it.
const rebuildIndexBytes = 256 << 20

// awaitRebuildTurn returns when the memory allows another rebuild.
func (s *Store) awaitRebuildTurn(ctx context.Context) (end func(), err error) {
	s.opt.Progress.rebuilds.Store(true)
	if s.opt.Memory == nil {
		return func() {}, nil
	}
	turns := s.opt.Memory.rebuilds
	s.opt.Progress.queued.Store(true)
	defer s.opt.Progress.queued.Store(false)
	select {
	case turns <- struct{}{}:
		return func() { <-turns }, nil
	case <-ctx.Done():
		return nil, ais.Errorf(ais.Canceled, "recovery: %w", ctx.Err())
	}
}

// IndexOnDevice reports whether the index is outside the mountpath.
func (s *Store) IndexOnDevice() bool { return s.place.separate }
