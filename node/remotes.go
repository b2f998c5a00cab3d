package node

import "github.com/ais/ais/internal/jobs/remote"

func (n *node) openRemotes(g *group) {
	n.remotes = remote.NewPool(n.state.View, n.keys.Key)
	g.start("remotes", controlPhase, n.remotes.Run)
}
