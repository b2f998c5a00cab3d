package target

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/replica"
)

// Apply goes by a newer map. When it returns no operation begins under an older one, and what a map that was
// settled has taken from this target is dead for good; that must be before a lease under the map is used.
func (t *Target) Apply(m *cmap.Map) error {
	t.applying <- struct{}{}
	defer func() { <-t.applying }()
	old := t.cluster.Load()
	if m == old || replica.MomentOf(m.Generation(), m.Version()) < replica.MomentOf(old.Generation(), old.Version()) {
		return nil
	}
	m.Prepare() // requests go by the old map meanwhile
	if t.begun.Load() {
		t.tellStables(t.slots.Watermarks.Due()) // a new home has to copy whatever is not known to be committed
	}
	histories := len(t.opt.Histories()) > 0
	if histories {
		t.BucketsChanged() // the map may begin an era
	}
	err := t.disks.Apply(t.life, m, t.begun.Load())
	t.slots.Apply(m)
	invariant.Mark(t.opt.Logger, invariant.Event{Step: invariant.MapApplied, Node: t.opt.Self, Map: m})
	if histories {
		t.BucketsChanged() // or end one
	}
	t.news.tell()
	return err
}

// BucketsChanged has the target look whether there are buckets of another count of copies than before, and so slots to be
// held that were not. It is called whenever Options.Buckets gives others.
func (t *Target) BucketsChanged() {
	if counts := uint32(countSet(t.classes())); t.inUse.Swap(counts) != counts {
		t.disks.CountsChanged()
	}
}

// beginning is an error until begin is done.
func (t *Target) beginning() error {
	if t.begun.Load() {
		return nil
	}
	return ais.Errorf(ais.Unavailable, "the target is starting")
}

// runSeal waits for the end of what began under older maps, and says so.
func (t *Target) runSeal(ctx context.Context) {
	for ctx.Err() == nil {
		changed := t.news.next()
		m := t.cluster.Load()
		if t.Sealed() < m.Version() && t.slots.Quiesce(ctx, m) {
			t.news.tell()
			continue
		}
		flow.Wait(ctx, changed)
	}
}

// Sealed is the newest map of which this target can say: nothing is under way here, and nothing will be
// acknowledged, that began under an older one.
func (t *Target) Sealed() ais.MapVersion { return t.seal.Done() }

// Asking others.
const (
	sealPatience = 5 * time.Second // a question is put again after it
	askAgain     = 100 * time.Millisecond
)

// runAsking asks all other targets, at each new map, whether they go by it.
func (t *Target) runAsking(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for ctx.Err() == nil {
		changed := t.news.next()
		for _, id := range t.seal.BeginAsking(t.cluster.Load()) {
			wg.Go(func() { t.ask(ctx, id) })
		}
		flow.Wait(ctx, changed)
	}
}

// ask asks one target until it goes by the newest map, or is known to be away.
func (t *Target) ask(ctx context.Context, id ais.NodeID) {
	for again := askAgain / 8; ctx.Err() == nil; again = min(2*again, askAgain) { // a node that has just joined answers soon
		m := t.cluster.Load()
		if !t.seal.KeepAsking(id, m) {
			return
		}
		call, cancel := context.WithTimeout(ctx, sealPatience)
		reply, err := t.opt.Peers.Seal(call, id, &replica.Seal{Map: m.Version()})
		cancel()
		if err != nil || reply.Map < m.Version() {
			_ = flow.Sleep(ctx, again)
		}
		if err != nil {
			continue
		}
		t.seal.Heard(id, reply.Map)
		t.news.tell()
	}
	t.seal.StopAsking(id)
}
