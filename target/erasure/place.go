package erasure

import (
	"cmp"
	"context"
	"math/bits"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	parallel "github.com/ais/ais/internal/flow"
)

// whereabouts is where the shards of a set are thought to lie: where they belong, until somebody was asked.
type whereabouts struct {
	version ais.MapVersion
	nodes   []ais.NodeID
	asked   time.Time    // zero: nobody was
	absent  uint32       // shards that nobody had then, a bit for each
	running []ais.NodeID // nodes that are down or out, and have answered all the same
}

// lacks reports whether nobody had a shard just now, so that nobody is asked again.
func (w *whereabouts) lacks(shard int) bool {
	return w.absent>>shard&1 != 0 && time.Since(w.asked) < askedAgain
}

const (
	knownMost  = 1 << 16         // sets whose whereabouts are remembered; with one more, all are forgotten
	askedAgain = 2 * time.Second // after it, everybody is asked again for a shard that nobody had

	absentPatience = time.Second // for a node that is down or out
)

// whereOf is where the shards of a set are thought to lie; 0 where the map has no members.
func (s *Sets) whereOf(set ais.SetID) *whereabouts {
	m := s.opt.Map()
	s.mu.Lock()
	w := s.known[set]
	s.mu.Unlock()
	if w != nil && w.version == m.Version() {
		return w
	}
	w = &whereabouts{version: m.Version(), nodes: m.Holders(set)}
	if w.nodes == nil {
		k, parity, _ := set.Shape()
		w.nodes = make([]ais.NodeID, k+parity)
	}
	s.remember(set, w)
	return w
}

func (s *Sets) remember(set ais.SetID, w *whereabouts) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.known) >= knownMost && s.known[set] == nil {
		clear(s.known)
	}
	s.known[set] = w
}

// locate asks everybody what they have of a set, unless that was done since a moment.
func (s *Sets) locate(ctx context.Context, set ais.SetID, since time.Time) (*whereabouts, error) {
	for {
		w := s.whereOf(set)
		if w.asked.After(since) {
			return w, nil
		}
		s.mu.Lock()
		other, done := s.locating[set], make(chan struct{})
		if other == nil {
			s.locating[set] = done
		}
		s.mu.Unlock()
		if other == nil {
			s.find(ctx, set, w)
			s.mu.Lock()
			delete(s.locating, set)
			s.mu.Unlock()
			close(done)
			return s.whereOf(set), nil
		}
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ais.Errorf(ais.Canceled, "looking for set %s: %w", set, ctx.Err())
		}
	}
}

// find asks everybody what they have of a set, and remembers it.
func (s *Sets) find(ctx context.Context, set ais.SetID, w *whereabouts) {
	m := s.opt.Map()
	answers := s.survey(ctx, m, []ais.SetID{set})
	found := &whereabouts{version: m.Version(), nodes: slices.Clone(w.nodes), asked: time.Now()}
	for i := range found.nodes {
		at := answers.at(0, i, (*had).isWhole)
		if len(at) == 0 {
			at = answers.at(0, i, (*had).isDamaged)
		}
		switch {
		case len(at) == 0:
			found.absent |= 1 << i
		case !slices.Contains(at, found.nodes[i]):
			found.nodes[i] = at[0]
		}
	}
	_, parity, _ := set.Shape()
	if bits.OnesCount32(found.absent) > parity {
		s.findOnAbsent(ctx, m, set, found)
	}
	if ctx.Err() == nil {
		s.remember(set, found)
	}
}

// findOnAbsent adds the shards of targets that are down or out. One that cannot store is down, and can still be read.
// Shards never change, so that needs no lease.
func (s *Sets) findOnAbsent(ctx context.Context, m *cmap.Map, set ais.SetID, found *whereabouts) {
	ctx, cancel := context.WithTimeout(ctx, absentPatience)
	defer cancel()
	absent := slices.DeleteFunc(m.Targets(), func(n *cmap.Node) bool { return n.State != cmap.Down && n.State != cmap.Out })
	_, parity, _ := set.Shape()
	var mu sync.Mutex
	parallel.All(asksAtOnce, absent, func(_ int, n *cmap.Node) {
		answer, err := s.have(ctx, n.ID, []ais.SetID{set})
		if err != nil {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		found.running = append(found.running, n.ID)
		for i := range found.nodes {
			if found.absent>>i&1 != 0 && answer[0].isWhole(i) {
				found.nodes[i] = n.ID
				found.absent &^= 1 << i
			}
		}
		if bits.OnesCount32(found.absent) <= parity {
			cancel() // the others may be dead
		}
	})
}

// survey is what the targets of a map have of some sets.
type survey struct {
	nodes   []ais.NodeID // those that answered, by id
	had     [][]had      // of each of them, for each set
	missing []ais.NodeID // those that did not, though they may hold something: not out
}

// asksAtOnce is how many nodes are asked at once.
const asksAtOnce = 32

// eachTarget calls ask for all targets of a map that may hold something, and gives those for which it fails.
func eachTarget(m *cmap.Map, ask func(ais.NodeID) error) (failed []ais.NodeID) {
	targets := m.Targets()
	failed = slices.Concat(parallel.Map(len(targets), asksAtOnce, func(i int) []ais.NodeID {
		if n := targets[i]; n.State == cmap.Down || n.State != cmap.Out && ask(n.ID) != nil {
			return []ais.NodeID{n.ID}
		}
		return nil
	})...)
	slices.Sort(failed)
	return failed
}

// survey asks all targets what they have.
func (s *Sets) survey(ctx context.Context, m *cmap.Map, sets []ais.SetID) *survey {
	type answer struct {
		node ais.NodeID
		had  []had
	}
	var mu sync.Mutex
	var answers []answer
	missing := eachTarget(m, func(id ais.NodeID) error {
		all, err := s.have(ctx, id, sets)
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		answers = append(answers, answer{id, all})
		return nil
	})
	slices.SortFunc(answers, func(a, b answer) int { return cmp.Compare(a.node, b.node) })
	found := &survey{missing: missing}
	for _, a := range answers {
		found.nodes, found.had = append(found.nodes, a.node), append(found.had, a.had)
	}
	return found
}

// at are the nodes of which something holds of a shard of a set.
func (y *survey) at(set, shard int, is func(*had, int) bool) (nodes []ais.NodeID) {
	for i, id := range y.nodes {
		if is(&y.had[i][set], shard) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// unavailable returns how many of the shards of a set no node has reported as intact.
func (y *survey) unavailable(set, shards int) int {
	var intact uint32
	for _, had := range y.had {
		intact |= had[set].whole
	}
	return shards - bits.OnesCount32(intact)
}

// NewSet draws the id of a set whose shards all belong to nodes that are alive, if there is one.
func (s *Sets) NewSet(data, parity int) ais.SetID {
	m := s.opt.Map()
	var set ais.SetID
	for range drawsMost {
		set = ais.MakeSetID(rand.Uint64(), data, parity)
		if !slices.ContainsFunc(m.Holders(set), func(id ais.NodeID) bool { n, ok := m.Node(id); return !ok || n.State != cmap.Alive }) {
			break
		}
	}
	return set
}

// drawsMost is how often NewSet draws.
const drawsMost = 64
