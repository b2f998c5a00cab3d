package erasure

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/erasure/tally"
)

var totalsCall = rpc.Method[tally.Question, tally.Totals]{Path: "/coded/totals", Rule: rpc.Rule{Roles: ais.RoleTarget}}

// extent is which of its sets a node reviews, besides those that were named to it.
type extent uint8

const (
	noSets      extent = iota
	unusualSets        // see tally.Class.Usual
	furtherSets        // all, from where the last pass has paused, until a list of moves is full
	allSets
)

// scope is which sets a round of maintenance reviews.
type scope struct {
	named  []ais.SetID
	others extent
	// suspects have lost more shards than the totals can name, so they are asked which: see sift.
	suspects []ais.NodeID
	// complete says that the round finds all incomplete sets.
	complete bool
	// keepers says whom a review has to ask. Nil is all targets.
	keepers *keepers
}

// errUncompared asks for another comparison.
var errUncompared = errors.New("not all targets have given their totals")

// startPatience is how long a node waits for absent targets before it reviews all its sets without them. The nodes of a
// cluster do not start at the same moment.
const startPatience = time.Minute

// comparer finds the sets that maintenance has to review, from the totals of all targets. One round of maintenance uses
// it at a time.
type comparer struct {
	self ais.NodeID
	ask  func(context.Context, ais.NodeID, tally.Question) (tally.Totals, error)

	placement uint64                // under which the unusual sets were last reviewed
	disks     map[ais.NodeID]uint64 // and with which disks
	epochs    map[ais.NodeID]uint64 // in which every loss of a target has been looked for
	compared  uint64                // and under which placement
	suspect   ais.NodeID            // the one target that the last large loss was traced to, or 0
	waiting   time.Time             // since when it has waited for absent targets
}

// totalsOf is the answers to one question.
type totalsOf struct {
	nodes  map[ais.NodeID]*tally.Totals
	absent []ais.NodeID // members that have not answered
	late   bool         // one of them should have
}

// compare returns the incomplete sets of the cluster, and which others this node has to review. If the incomplete ones
// are too many, it returns where to look for them, unless it has done so since the last loss and need not be thorough.
// unfinished says that the last search has not listed them all.
func (c *comparer) compare(ctx context.Context, m *cmap.Map, thorough, unfinished bool) (scope, error) {
	away := slices.DeleteFunc(m.Members(), func(n *cmap.Node) bool { return !n.Still() })
	var q tally.Question
	if len(away) == 1 {
		q.Without = away[0].ID
	}
	found := c.collect(ctx, m, q)
	next := scope{others: c.noteDisks(m, found)}
	if !found.counted(m) {
		return next, errUncompared
	}
	next.keepers = keepersOf(m, found)
	sets, ok := found.incomplete()
	if !ok && len(found.absent) <= 1 {
		q = tally.Question{Wide: true}
		if len(found.absent) == 1 {
			q.Without = found.absent[0]
		}
		sets, ok = c.collect(ctx, m, q).incomplete()
	}
	var err error
	if found.late {
		err = errUncompared
	}
	fresh := thorough || c.mayHaveLost(found)
	switch {
	case ok:
		next.named = sets
	case !fresh && !unfinished:
		return next, err
	case len(found.absent) > 0 && c.isPatient():
		return next, errUncompared
	case c.compared != 0 && c.compared != c.placement: // shards have other holders now
		next.others = allSets
	default:
		next.named, next.suspects = c.trace(ctx, m, found)
		if own := found.nodes[c.self]; fresh && (own == nil || !own.Usual()) { // it may have second copies
			next.others = unusualSets
		}
	}
	next.complete = true
	c.noteCompared(found, q.Without)
	return next, err
}

// noteCompared notes that the losses of the targets that have answered are being looked for, except those of one.
func (c *comparer) noteCompared(found totalsOf, without ais.NodeID) {
	c.waiting = time.Time{}
	c.compared = c.placement
	clear(c.epochs)
	for id, t := range found.nodes {
		c.epochs[id] = t.Epoch
	}
	delete(c.epochs, without)
}

// tracedMost bounds the targets that trace tries. Each costs a question to all.
const tracedMost = 3

// trace looks for the one target without whose shards the totals can name the incomplete sets, and returns those sets
// and that target. If there is none, every target that has answered is a suspect. So it is for that target itself,
// because the totals then hide the sets of which only its own shards are left.
func (c *comparer) trace(ctx context.Context, m *cmap.Map, found totalsOf) (named []ais.SetID, suspects []ais.NodeID) {
	answered := slices.Sorted(maps.Keys(found.nodes))
	likely := slices.DeleteFunc(slices.Clone(answered), func(id ais.NodeID) bool {
		return id != c.suspect && c.epochs[id] == found.nodes[id].Epoch
	})
	if len(found.absent) > 0 || len(likely) > tracedMost {
		return nil, answered
	}
	for _, id := range likely {
		sets, ok := c.collect(ctx, m, tally.Question{Wide: true, Without: id}).incomplete()
		if !ok {
			continue
		}
		c.suspect = id
		if id == c.self {
			return sets, answered
		}
		return sets, []ais.NodeID{id}
	}
	return nil, answered
}

func (c *comparer) collect(ctx context.Context, m *cmap.Map, q tally.Question) totalsOf {
	var mu sync.Mutex
	found := totalsOf{nodes: map[ais.NodeID]*tally.Totals{}}
	eachTarget(m, func(id ais.NodeID) error {
		t, err := c.ask(ctx, id, q)
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			found.nodes[id] = &t
		}
		return err
	})
	for _, n := range m.Members() {
		if found.nodes[n.ID] == nil {
			found.absent = append(found.absent, n.ID)
			found.late = found.late || !n.Still()
		}
	}
	return found
}

func (t totalsOf) counted(m *cmap.Map) bool {
	placement := tally.Placement(m)
	for _, one := range t.nodes {
		if one.Placement != placement {
			return false
		}
	}
	return true
}

func (t totalsOf) incomplete() ([]ais.SetID, bool) {
	return tally.Incomplete(slices.Collect(maps.Values(t.nodes)))
}

// noteDisks returns unusualSets if this node has some, and there may be a better place for them than last time.
func (c *comparer) noteDisks(m *cmap.Map, found totalsOf) extent {
	own := found.nodes[c.self]
	if own == nil || own.Placement != tally.Placement(m) {
		return noSets
	}
	changed := c.placement != own.Placement
	c.placement = own.Placement
	for id, t := range found.nodes {
		n, _ := m.Node(id)
		disks := tally.Fingerprint(t.Disks, uint64(n.Since)) // others may have stood in for it while it was away
		changed = changed || c.disks[id] != disks
		c.disks[id] = disks
	}
	if !changed || own.Usual() {
		return noSets
	}
	return unusualSets
}

func (c *comparer) mayHaveLost(found totalsOf) bool {
	for id, t := range found.nodes {
		if c.epochs[id] != t.Epoch {
			return true
		}
	}
	return c.compared != c.placement
}

func (c *comparer) isPatient() bool {
	if c.waiting.IsZero() {
		c.waiting = time.Now()
	}
	return time.Since(c.waiting) < startPatience
}

func (s *Sets) totalsOf(ctx context.Context, id ais.NodeID, q tally.Question) (tally.Totals, error) {
	if id == s.opt.Self {
		return s.serveTotals(ctx, id, q)
	}
	return totalsCall.Call(ctx, caller{s}, id, q)
}

func (s *Sets) serveTotals(ctx context.Context, _ ais.NodeID, q tally.Question) (tally.Totals, error) {
	if err := s.opened(); err != nil {
		return tally.Totals{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, askPatience/2)
	defer cancel()
	s.counter.finish(ctx)
	t, _ := s.counter.totals(q)
	return *t, nil
}
