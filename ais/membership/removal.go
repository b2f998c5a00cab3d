package membership

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/restorecheck"
)

const (
	removalTick   = 250 * time.Millisecond
	removalTicks  = 8 // between two checks
	removalAskMax = 2 * time.Second
	removalPeers  = 5 // asked at a time
)

// RemovedError stops a node that is no longer a member of its cluster. Starting it again cannot help.
type RemovedError struct {
	Node    ais.NodeID
	Cluster ais.ClusterID
}

func (e RemovedError) Error() string {
	return fmt.Sprintf("node %s was removed from cluster %s (decommissioned or forgotten): disable its service; "+
		"to add this machine as a new node, empty its directory and its mountpaths first", e.Node, e.Cluster)
}

// FollowRemoval returns a RemovedError if the node was removed while it was stopped. It ends its checks at the first
// lease: a node that is removed while it serves is stopped by the operator.
func (m *Member) FollowRemoval(ctx context.Context) error {
	listed := !m.Dir.Joining() // until its own map has had it, a node that joins cannot tell whether a peer is behind
	for tick := 1; flow.Sleep(ctx, removalTick) == nil && !m.State.Granted(); tick++ {
		if _, ok := m.State.Map().Node(m.State.Self()); ok {
			listed = true
		}
		if listed && tick%removalTicks == 0 {
			if err := m.checkRemoval(ctx, m.ClusterHosts(), tick/removalTicks); err != nil {
				return err
			}
		}
	}
	<-ctx.Done()
	return nil
}

// checkRemoval calls some of the hosts, other ones in each round. It returns a RemovedError if the refusal of one proves
// the removal, and none takes this node for a member. If only its seat was removed, the node joins again.
func (m *Member) checkRemoval(ctx context.Context, hosts []string, round int) error {
	if len(hosts) == 0 {
		return nil
	}
	asking, cancel := context.WithTimeout(ctx, removalAskMax)
	defer cancel()
	batches := slices.Collect(slices.Chunk(hosts, removalPeers))
	hosts = batches[round%len(batches)]
	remembered := make([]restorecheck.Recollection, len(hosts))
	answers := flow.Map(len(hosts), len(hosts), func(i int) (err error) {
		remembered[i], err = m.Probe(asking, nodenet.At(m.Network, hosts[i]))
		return err
	})
	if i := slices.IndexFunc(remembered, m.isUnseated); i >= 0 {
		m.Log.Warn("the cluster knows this node by another of its directories: joining again")
		if err := m.joinAt(ctx, hosts[i]); err != nil {
			m.Log.Warn("cannot join yet", "err", err)
		}
	}
	if slices.Contains(answers, nil) || !slices.ContainsFunc(answers, m.State.ProvesRemoval) {
		return nil
	}
	return RemovedError{m.State.Self(), m.State.View().Cluster().ID}
}

// isUnseated reports whether a peer has a newer map, in which an earlier process of this node has another seat. This one gets
// no lease then. An 'ais server' has one directory on each drive from which it has started, and returns to an older one if the
// newer is absent. A join that a peer has held for want of a quorum can also outlast the process that asked for it.
func (m *Member) isUnseated(r restorecheck.Recollection) bool {
	view := m.State.View()
	current := r.Generation == view.Map().Generation() && r.Index >= view.Index()
	return current && r.Seat != 0 && r.Seat != m.Dir.Boot.Seat && r.Epoch < m.Dir.Epoch() && !m.Dir.Joining()
}
