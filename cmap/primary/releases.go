package primary

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// upgradedMethod exists from release 0.7.0 on, which is all that it tells.
var upgradedMethod = rpc.Method[rpc.None, rpc.None]{Path: "/node/upgraded"}

// releasesMax is how long a node may take to answer before it counts as stopped.
const releasesMax = 5 * time.Second

// ReleaseRoute answers AskReleases. The caller need not be in the map.
func ReleaseRoute() rpc.Route {
	return upgradedMethod.Handle(func(context.Context, ais.NodeID, rpc.None) (rpc.None, error) { return rpc.None{}, nil })
}

// AskReleases finds out which of the other nodes of a map run an older release, and which run this one or a later one.
func AskReleases(ctx context.Context, via rpc.Caller, self ais.NodeID, m *cmap.Map) (r consensus.Releases) {
	ctx, cancel := context.WithTimeout(ctx, releasesMax)
	defer cancel()
	peers := otherNodes(m, self)
	answers := flow.Map(len(peers), flow.Unlimited, func(i int) error {
		_, err := upgradedMethod.Call(ctx, via, peers[i], rpc.None{})
		return err
	})
	for i, err := range answers {
		switch {
		case err == nil:
			r.Upgraded = append(r.Upgraded, peers[i])
		case errors.Is(err, transport.ErrOldRelease), ais.IsKind(err, ais.NotFound):
			r.Older = append(r.Older, peers[i])
		}
	}
	return r
}

func otherNodes(m *cmap.Map, self ais.NodeID) (ids []ais.NodeID) {
	for _, n := range m.Nodes() {
		if n.ID != self {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
