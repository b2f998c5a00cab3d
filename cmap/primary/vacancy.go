package primary

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/upgrade"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

// vacancyMethod fails with Precondition if the called node knows a primary other than the caller.
var vacancyMethod = rpc.Method[rpc.None, rpc.None]{Path: "/primary/vacant"}

const vacancyMax = 2 * time.Second

func (c *Calls) serveVacancy(_ context.Context, from ais.NodeID, none rpc.None) (rpc.None, error) {
	m := c.Replica.View().Map()
	primary, known := m.Node(c.Replica.Status().Primary)
	caller, member := m.Node(from)
	if !known || !member || primary.ID == from {
		return none, nil
	}
	return none, ais.Errorf(ais.Precondition, "the cluster has a quorum, and its primary, node %s at %s, does not reach this node at %s",
		primary.ID, primary.Addresses.Cluster, caller.Addresses.Cluster)
}

// CheckVacant fails if one of the peers answers that it knows a primary. A node that takes no connections knows of none
// itself.
func CheckVacant(ctx context.Context, via rpc.Caller, peers []ais.NodeID) error {
	ctx, cancel := context.WithTimeout(ctx, vacancyMax)
	defer cancel()
	answers := flow.Map(len(peers), len(peers), func(i int) error {
		_, err := vacancyMethod.Call(ctx, via, peers[i], rpc.None{})
		return err
	})
	for _, err := range answers {
		if ais.IsKind(err, ais.Precondition) {
			return err
		}
	}
	return nil
}

// CheckForceNew refuses a new generation while another node of the map knows a primary. Below the supported level it also
// does so while a node runs an older release, which may be impossible to ask.
func CheckForceNew(ctx context.Context, via rpc.Caller, self ais.NodeID, v *control.View) error {
	if !upgrade.Supported(v) {
		if older := AskReleases(ctx, via, self, v.Map()).Older; len(older) > 0 {
			return ais.Errorf(ais.Precondition, "force-new could split the cluster: %s", upgrade.Obstacle(v, older, false))
		}
	}
	if err := CheckVacant(ctx, via, otherNodes(v.Map(), self)); err != nil {
		return ais.Errorf(ais.Precondition, "force-new would split the cluster: %w. Start this node normally, and check the firewalls", err)
	}
	return nil
}
