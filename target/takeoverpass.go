package target

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/slots"
)

// takeoverBatch is how many slots are examined together. That takes a few milliseconds, and a round trip.
const takeoverBatch = max(ais.Slots/32, 16)

// takeoverPass examines the untaken slots under one map: all of them in batches, and meanwhile those that requests wait for.
type takeoverPass struct {
	t     *Target
	m     *cmap.Map
	mends mendQueue

	mu sync.Mutex // guards what follows; taken before that of a slot
	// begun has the slots that were found Reconciling. None is begun twice in a pass, because its takeover may still run.
	begun ais.SlotSet
	// examined has those too, and the slots that were looked at since the last news.
	examined ais.SlotSet
	// silent has the members that have failed to answer. The pass does not wait for them again.
	silent map[ais.NodeID]bool
}

// takeOver takes over what can be taken over now, and reports whether that was all.
func (t *Target) takeOver(ctx context.Context) bool {
	m := t.cluster.Load()
	if !t.mayTakeOverUnder(m) {
		return false
	}
	untaken := t.slots.Untaken(m)
	if len(untaken) == 0 {
		return true
	}
	p := &takeoverPass{t: t, m: m, silent: map[ais.NodeID]bool{}}
	p.mends.awaited = t.slots.Awaited
	p.mends.mend = func(c *candidate) { t.mendAndOpen(ctx, c) }
	var urgent sync.WaitGroup
	ended := make(chan struct{})
	urgent.Go(func() { p.examineAwaited(ctx, ended) })
	for batch := range slices.Chunk(untaken, takeoverBatch) {
		if !p.examine(ctx, batch) {
			break
		}
	}
	close(ended)
	urgent.Wait()
	p.mends.wait()
	return t.slots.AllReady()
}

// examineAwaited examines each slot as soon as a request waits for it. After news, it looks again at those that had to wait.
func (p *takeoverPass) examineAwaited(ctx context.Context, ended <-chan struct{}) {
	changed := p.t.news.next()
	for {
		awaited := p.t.slots.Awaited()
		if !p.examine(ctx, slices.Collect(awaited.All())) {
			return
		}
		select {
		case <-p.t.slots.Refused():
		case <-changed:
			changed = p.t.news.next()
			p.forgetWaiting()
		case <-ended:
			return
		}
	}
}

func (p *takeoverPass) forgetWaiting() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.examined = p.begun
}

// examine opens those of some slots whose replicas agree, and queues those that differ. It reports whether the pass may go on.
func (p *takeoverPass) examine(ctx context.Context, batch []ais.Slot) bool {
	all, ok := p.begin(batch)
	if !ok || len(all) == 0 {
		return ok
	}
	p.t.askStates(ctx, p.m, all)
	for _, c := range all {
		switch {
		case len(c.states) < len(c.st.Group())-1:
			p.noteSilent(c)
		case !p.t.equalEverywhere(c):
			p.mends.add(c)
		default:
			p.t.open(c)
		}
	}
	return true
}

// begin returns the candidates among some slots, and whether the pass may go on.
func (p *takeoverPass) begin(batch []ais.Slot) (all []*candidate, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	inUse := countSet(p.t.classes())
	if !p.t.mayTakeOverUnder(p.m) {
		return nil, false
	}
	for _, slot := range batch {
		if p.examined.Has(slot) {
			continue
		}
		p.examined.Add(slot)
		s := p.t.slots.At(slot)
		switch takeover := s.BeginTakeover(p.m, inUse); takeover.Stage {
		case slots.MapChanged:
			return nil, false
		case slots.Reconciling:
			p.begun.Add(slot)
			if !slices.ContainsFunc(takeover.Standing.Group(), p.isSilent) {
				all = append(all, &candidate{s: s, m: p.m, st: takeover.Standing, classes: countList(uint32(takeover.InSync))})
			}
		case slots.Waiting, slots.Done:
		}
	}
	return all, true
}

// isSilent needs mu.
func (p *takeoverPass) isSilent(id ais.NodeID) bool { return p.silent[id] }

func (p *takeoverPass) noteSilent(c *candidate) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range c.st.Group() {
		if _, answered := c.states[id]; !answered && id != p.t.opt.Self {
			p.silent[id] = true
		}
	}
}
