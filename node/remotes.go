package node

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/remote"
	"github.com/ais/ais/seal"
)

func (n *node) openRemotes(g *group) {
	n.remotes = remote.NewPool(n.state.View, func(ctx context.Context) (*seal.Key, error) {
		if n.doors.Load() == nil { // the sealing key is opened after this, and before the handlers
			return nil, ais.Errorf(ais.Unavailable, "the node is starting")
		}
		return n.sealing.Key(ctx)
	})
	g.start("remotes", controlPhase, n.remotes.Run)
}
