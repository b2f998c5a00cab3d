package restore

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/replica"
)

// DoubtPause is how long a target must begin no backfill after Disks.Doubt. It could otherwise get the claim back from
// a node that has yet to withdraw it. It covers two attempts to tell that node.
const DoubtPause = retryLate + 3*statusTimeout

var doubtsCall = rpc.Method[doubtList, rpc.None]{Path: "/restore/doubts"}

// recordDoubts withdraws the claims that the comparisons have put in doubt, here and on the nodes that may have copied
// them. No comparison may be running. After a failure the doubts stay for the next call, and the target serves
// meanwhile: a full disk must still accept deletes.
func (c *Checker) recordDoubts(ctx context.Context) {
	if len(c.doubts) == 0 {
		return
	}
	var mu sync.Mutex
	failed := c.disks.Doubt(ctx, c.doubts)
	flow.Entries(heirs(c.disks.Map(), c.disks.Self, c.doubts), func(id ais.NodeID, doubts []Doubt) {
		if _, err := call(ctx, doubtsCall, c.Network, id, doubtList{doubts}, statusTimeout); !ais.IsKind(err, ais.NotFound) {
			mu.Lock()
			defer mu.Unlock()
			failed = errors.Join(failed, err)
		}
	})
	if failed != nil {
		c.Log.Warn("cannot record which slots need a backfill", "err", failed)
		return
	}
	c.Log.Info("other replicas have last writes that this target lacks: backfilling their slots", "records", len(c.doubts))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.doubts = nil
}

// heirs returns the doubts for each live node that became a replica after the doubted map. It can claim that map only
// through a backfill.
func heirs(m *cmap.Map, self ais.NodeID, doubts []Doubt) map[ais.NodeID][]Doubt {
	all := map[ais.NodeID][]Doubt{}
	for _, x := range doubts {
		var seen []ais.NodeID
		for _, set := range m.Groups(x.Slot, x.Copies) {
			if replica.MomentOf(m.Generation(), set.Version) <= x.Map {
				seen = slices.Clone(set.Nodes)
			}
			for _, id := range set.Nodes {
				if n, ok := m.Node(id); ok && n.State == cmap.Alive && id != self && !slices.Contains(seen, id) {
					all[id], seen = append(all[id], x), append(seen, id)
				}
			}
		}
	}
	return all
}

func (c *Checker) serveDoubts(ctx context.Context, _ ais.NodeID, q doubtList) (rpc.None, error) {
	l := c.ledger.Load()
	if l == nil {
		return rpc.None{}, errOpening()
	}
	if slices.ContainsFunc(q.Doubts, func(x Doubt) bool { return x.Copies < 1 || x.Copies > ais.CopiesMax || x.Map == 0 }) {
		return rpc.None{}, ais.Errorf(ais.Invalid, "request has an invalid copy count or map")
	}
	return rpc.None{}, l.disks.Doubt(ctx, q.Doubts)
}

// overclaims reports whether the target runs with claims that are in doubt. A peer must not backfill from it yet.
func (c *Checker) overclaims() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Checked() && len(c.doubts) > 0
}
