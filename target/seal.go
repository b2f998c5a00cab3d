package target

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/safety"
	"github.com/ais/ais/replica"
)

// sealing is what this target and others have said of the maps they go by.
type sealing struct {
	mu sync.Mutex
	// done: all that began here under an older map has ended.
	done ais.MapVersion
	// said are the maps of which others said so. What a target has said stays true: maps are applied for good.
	said map[ais.NodeID]ais.MapVersion
	// gone are targets that were seen down since they were alive last: their leases have run out. away are those
	// that are not alive, and since when this target knows: nobody renews their leases since.
	gone   map[ais.NodeID]bool
	away   map[ais.NodeID]ais.Instant
	life   ais.Generation // of the maps
	asking map[ais.NodeID]bool
	// applied is when maps were applied here, oldest first.
	applied []appliedMap
}

type appliedMap struct {
	version ais.MapVersion
	at      ais.Instant
}

// appliedMax bounds sealing.applied. A slot whose epoch is older than all of them has been served long since.
const appliedMax = 1024

func (s *sealing) init(now ais.Instant, m *cmap.Map) {
	s.said, s.gone, s.asking = map[ais.NodeID]ais.MapVersion{}, map[ais.NodeID]bool{}, map[ais.NodeID]bool{}
	s.away, s.life = map[ais.NodeID]ais.Instant{}, m.Generation()
	s.note(now, m)
}

// note takes a newer map.
func (s *sealing) note(now ais.Instant, m *cmap.Map) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.applied); n == 0 || s.applied[n-1].version < m.Version() {
		if n == appliedMax {
			s.applied = append(s.applied[:0], s.applied[1:]...)
		}
		s.applied = append(s.applied, appliedMap{m.Version(), now})
	}
	if m.Generation() != s.life { // what was said was said of other maps
		s.life, s.done = m.Generation(), 0
		clear(s.said)
		clear(s.gone)
		clear(s.away)
	}
	for _, n := range m.Targets() {
		switch n.State {
		case cmap.Down:
			s.gone[n.ID] = true
		case cmap.Out: // as it was before
		default:
			delete(s.gone, n.ID)
		}
		if n.State == cmap.Alive {
			delete(s.away, n.ID)
		} else if _, known := s.away[n.ID]; !known {
			s.away[n.ID] = now
		}
	}
}

// since is when this target first went by a map of a version or a later one.
func (s *sealing) since(v ais.MapVersion) ais.Instant {
	for _, a := range s.applied {
		if a.version >= v {
			return a.at
		}
	}
	return s.applied[len(s.applied)-1].at
}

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
		t.tellStables(t.steady.count()) // a new home has to copy whatever is not known to be committed
	}
	histories := len(t.opt.histories()) > 0
	if histories {
		t.BucketsChanged() // the map may begin an era
	}
	err := t.disks.Apply(t.life, m, t.begun.Load())
	t.clock.SetMap(uint16(m.Generation()), uint64(m.Version()))
	t.seal.note(t.opt.Clock(), m)
	t.cluster.Store(m)
	safety.Mark(t.opt.Logger, safety.Event{Step: safety.MapApplied, Node: t.opt.Self, Map: m})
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
		if t.Sealed() < m.Version() && t.endOlder(ctx) {
			t.seal.mu.Lock()
			t.seal.done = m.Version()
			t.seal.mu.Unlock()
			t.news.tell()
			continue
		}
		flow.Wait(ctx, changed)
	}
}

// endOlder waits until nothing is under way that began under an older map than the newest.
func (t *Target) endOlder(ctx context.Context) bool {
	for i := range t.slots {
		s := t.slots[i].Load()
		if s == nil {
			continue
		}
		s.mu.Lock()
		if s.busy() { // any other slot is refreshed before its next operation
			t.refresh(s)
		}
		var ends []chan struct{}
		for _, tn := range s.retired {
			ends = append(ends, tn.ended)
		}
		s.mu.Unlock()
		for _, end := range ends {
			if !flow.Wait(ctx, end) {
				return false
			}
		}
	}
	return true
}

// Sealed is the newest map of which this target can say: nothing is under way here, and nothing will be
// acknowledged, that began under an older one.
func (t *Target) Sealed() ais.MapVersion {
	t.seal.mu.Lock()
	defer t.seal.mu.Unlock()
	return t.seal.done
}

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
		m := t.cluster.Load()
		t.seal.mu.Lock()
		for _, n := range m.Targets() {
			if n.ID == t.opt.Self || n.State == cmap.Down || t.seal.said[n.ID] >= m.Version() || t.seal.asking[n.ID] {
				continue
			}
			t.seal.asking[n.ID] = true
			wg.Go(func() { t.ask(ctx, n.ID) })
		}
		t.seal.mu.Unlock()
		flow.Wait(ctx, changed)
	}
}

// ask asks one target until it goes by the newest map, or is known to be away.
func (t *Target) ask(ctx context.Context, id ais.NodeID) {
	for again := askAgain / 8; ctx.Err() == nil; again = min(2*again, askAgain) { // a node that has just joined answers soon
		m := t.cluster.Load()
		n, ok := m.Node(id)
		t.seal.mu.Lock()
		if !ok || n.State == cmap.Down || t.seal.said[id] >= m.Version() {
			delete(t.seal.asking, id)
			t.seal.mu.Unlock()
			return
		}
		t.seal.mu.Unlock()
		call, cancel := context.WithTimeout(ctx, sealPatience)
		reply, err := t.opt.Peers.Seal(call, id, &replica.Seal{Map: m.Version()})
		cancel()
		if err != nil || reply.Map < m.Version() {
			_ = flow.Sleep(ctx, again)
		}
		if err != nil {
			continue
		}
		t.seal.mu.Lock()
		t.seal.said[id] = max(t.seal.said[id], reply.Map)
		t.seal.mu.Unlock()
		t.news.tell()
	}
	t.seal.mu.Lock()
	delete(t.seal.asking, id)
	t.seal.mu.Unlock()
}

// mayTakeOver reports whether nobody else can answer for a slot any more: all who could under an older map go
// by this one, or have no lease. Those in except need not be asked. s.mu is held, and the slot fresh.
func (t *Target) mayTakeOver(st *replica.Standing, except ...ais.NodeID) bool {
	t.seal.mu.Lock()
	defer t.seal.mu.Unlock()
	for _, id := range st.Before(t.opt.Self) {
		if t.seal.said[id] >= st.Epoch() || t.seal.gone[id] || slices.Contains(except, id) {
			continue
		}
		// A lease is given for the newest map only. So one under which somebody might still answer by an older map
		// was asked for before the newer one was agreed on, and that was before it was applied here.
		// And the lease of one that is not alive is not renewed.
		since := t.seal.since(st.Epoch())
		if away, ok := t.seal.away[id]; ok {
			since = min(since, away)
		}
		if t.opt.Clock() < since+ais.Instant(t.opt.LeaseMost()) {
			return false
		}
	}
	return true
}
