package mapsync

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

const aheadAgain = 20 * time.Millisecond

// AheadCheck keeps a target from serving while a store is *ahead*: it has a stamp or a bucket id that the control state
// has yet to give out. New writes would lose against such stamps, and a new bucket would get the records of an old one.
//
// Usually the node is just behind its cluster, and catches up. But a lease proves that the node has every map and bucket
// from before its start. So a store that is ahead under a lease, with what it had when this process first opened it, is
// from a history that a restore has abandoned. Only a new generation passes that history, since it skips ids too.
type AheadCheck struct {
	dir   *nodedir.Dir
	state *nodestate.State
	log   *slog.Logger
	found chan struct{} // wakes Run

	pending atomic.Bool // written under mu

	mu      sync.Mutex
	seen    map[ais.MountpathID]bool
	used    control.Position // by the stores that were ahead
	buckets []ais.BucketID   // that may be harmed, if the stores stay ahead
}

// NewAheadCheck returns the check of one process.
func NewAheadCheck(dir *nodedir.Dir, state *nodestate.State, log *slog.Logger) *AheadCheck {
	c := &AheadCheck{dir: dir, state: state, log: log, found: make(chan struct{}, 1), seen: map[ais.MountpathID]bool{}}
	c.pending.Store(dir.MustPass(state.Map().Generation()))
	return c
}

// Opened implements target.Options.Opened.
func (c *AheadCheck) Opened(id ais.MountpathID, store volume.Reach) {
	if !c.isFirst(id) {
		return
	}
	newest := store.Newest()
	highest, err := store.HighestBucket()
	c.warn(id, err)
	used := control.Position{Generation: ais.Generation(newest.Generation()), Version: ais.MapVersion(newest.MapVersion()), Index: ais.ControlIndex(highest)}
	view := c.state.View()
	now := view.Position()
	if !used.Exceeds(now) {
		return
	}

	// Each bucket of this generation may have the id of another. Older ones may have ignored writes.
	buckets, err := store.Buckets(ais.BucketID(view.GenerationStart()), ais.MakeStamp(uint16(now.Generation), uint64(now.Version)+1, 0, 0))
	c.warn(id, err)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.used = c.used.Max(used)
	c.buckets = slices.Concat(c.buckets, buckets)
	c.pending.Store(true)
	select {
	case c.found <- struct{}{}:
	default:
	}
}

func (c *AheadCheck) isFirst(id ais.MountpathID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	first := !c.seen[id]
	c.seen[id] = true
	return first
}

// warn leaves a broken index to the store, which rebuilds it when a read fails.
func (c *AheadCheck) warn(id ais.MountpathID, err error) {
	if err != nil {
		c.log.Warn("cannot list the buckets of a mountpath", "mountpath", id, "err", err)
	}
}

// Lease is State.Lease for the target. It also fails while a store is ahead, which covers a disk that returns.
func (c *AheadCheck) Lease() error {
	if c.pending.Load() {
		return ais.Errorf(ais.Unavailable, "node %s has disks that are newer than its control state", c.state.Self())
	}
	return c.state.Lease()
}

// Await waits until no store is ahead, or ctx ends. The error is a nodedir.AheadError if a store stays ahead.
func (c *AheadCheck) Await(ctx context.Context) (passed bool, err error) {
	for {
		passed, err = c.judge()
		if passed || err != nil || flow.Sleep(ctx, aheadAgain) != nil {
			return passed, err
		}
	}
}

// Run is Await for the stores that open later.
func (c *AheadCheck) Run(ctx context.Context) error {
	for flow.Wait(ctx, c.found) {
		if _, err := c.Await(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c *AheadCheck) judge() (passed bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	leased := c.state.Granted() // before the state is read: a grant counts only once its map is visible
	now := c.state.View().Position()
	if !c.used.Exceeds(now) && !c.dir.MustPass(now.Generation) {
		c.buckets = nil
		c.pending.Store(false)
		return true, nil
	}
	if !leased {
		return false, nil
	}
	return false, c.dir.RecordAhead(c.used.Max(now), c.buckets)
}
