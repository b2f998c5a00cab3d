package precopy

import (
	"context"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
)

// PagesPerUnit is the pages in memory for each unit of rebalance.multiplier.
const PagesPerUnit = 6

// Task asks for the records of one log.
type Task struct {
	Log        Log
	From       []ais.NodeID // Run chooses one of them
	InSyncOnly bool         // no other source will do
	To         []Destination
}

// Destination is a receiving disk.
type Destination struct {
	Store    *volume.Store
	Progress *Progress
}

// Options are the surroundings of a copy. All fields are required. The functions are called concurrently.
type Options struct {
	Source Source
	Pages  int
	Budget *pacing.Budget
	// Takes reports whether a store is still to receive a log.
	Takes func(*volume.Store, Log) bool
	// Stored is called with what has become durable.
	Stored func(volume.Filled)
	// Advanced is told now and then how many slots the copied records amount to.
	Advanced func(slots int)
}

// Run copies the logs for which walking a source disk costs less than fetching their items one by one. It returns the
// slots for which a later Run may do more, because a source or destination has failed, or because they may not fit.
func Run(ctx context.Context, opt Options, tasks []Task) (unfinished *ais.SlotSet) {
	p := newPlan(&opt)
	p.assign(p.choose(tasks, locate(ctx, opt.Source, tasks)))

	var sinks, reporter sync.WaitGroup
	stored := make(chan struct{})
	reporter.Go(func() { p.reportAdvance(stored) })
	for _, s := range p.sinks {
		sinks.Go(func() { s.run(ctx) })
	}
	flow.Entries(p.streams, func(_ origin, s *stream) { s.err = s.run(ctx) })
	for _, s := range p.sinks {
		close(s.inbox)
	}
	sinks.Wait()
	close(stored)
	reporter.Wait()

	for _, s := range p.streams {
		for _, l := range s.legs {
			if s.err == nil && !l.sink.failed.Load() {
				continue
			}
			for _, log := range l.logs {
				p.unfinished.Add(log.Slot)
			}
		}
	}
	return &p.unfinished
}
