package primary

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// levelMethod exists from release 0.8.0 on.
var levelMethod = rpc.Method[rpc.None, levelReply]{Path: "/node/level"}

// releasesMax is how long a node may take to answer before it counts as stopped.
const releasesMax = 5 * time.Second

// ReleaseRoute answers AskReleases. The caller need not be in the map.
func ReleaseRoute() rpc.Route {
	return levelMethod.Handle(func(context.Context, ais.NodeID, rpc.None) (levelReply, error) {
		return levelReply{Level: control.Level}, nil
	})
}

// AskReleases finds out which of the other nodes of a map run an older release, and which run this one or a later one.
func AskReleases(ctx context.Context, via rpc.Caller, self ais.NodeID, m *cmap.Map) (r consensus.Releases) {
	ctx, cancel := context.WithTimeout(ctx, releasesMax)
	defer cancel()
	peers := otherNodes(m, self)
	type answer struct {
		level uint32
		err   error
	}
	answers := flow.Map(len(peers), flow.Unlimited, func(i int) answer {
		reply, err := levelMethod.Call(ctx, via, peers[i], rpc.None{})
		return answer{reply.Level, err}
	})
	for i, a := range answers {
		switch {
		case a.err == nil && a.level >= feature.Newest:
			r.Upgraded = append(r.Upgraded, peers[i])
		case a.err == nil, errors.Is(a.err, transport.ErrOldRelease), ais.IsKind(a.err, ais.NotFound):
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
