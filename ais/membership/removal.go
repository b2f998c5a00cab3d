package membership

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/flow"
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
// the removal, and none takes this node for a member.
func (m *Member) checkRemoval(ctx context.Context, hosts []string, round int) error {
	if len(hosts) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, removalAskMax)
	defer cancel()
	batches := slices.Collect(slices.Chunk(hosts, removalPeers))
	hosts = batches[round%len(batches)]
	answers := flow.Map(len(hosts), len(hosts), func(i int) error { return m.Probe(ctx, nodenet.At(m.Network, hosts[i])) })
	if slices.Contains(answers, nil) || !slices.ContainsFunc(answers, m.State.ProvesRemoval) {
		return nil
	}
	return RemovedError{m.State.Self(), m.State.View().Cluster().ID}
}
