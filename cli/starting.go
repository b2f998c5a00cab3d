package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// startGrace is how long a node that was just started may take to open its cluster port.
const startGrace = 3 * time.Second

// startingNodes finds the targets that run again, although the map still has them down or out. The zero value is ready.
type startingNodes struct {
	heard time.Time // when such a node last answered, or else the first question
}

// awaited says which node is to be waited for, or returns "". It leaves out the ends of broken links, which stay down.
func (s *startingNodes) awaited(ctx context.Context, r *remote, cluster *api.Cluster) string {
	absent := slices.DeleteFunc(slices.Clone(cluster.Nodes), func(n api.Node) bool {
		cutOff := func(l api.Link) bool { return l.State != "slow" && (l.From == n.ID || l.To == n.ID) }
		return n.State != "down" && n.State != "out" || !slices.Contains(n.Roles, "target") || slices.ContainsFunc(cluster.Links, cutOff)
	})
	if s.heard.IsZero() {
		s.heard = time.Now()
	}
	runs := flow.Map(len(absent), flow.Unlimited, func(i int) bool {
		return r.DecodeMap(ctx, absent[i].ID, new(json.RawMessage)) == nil
	})
	if i := slices.Index(runs, true); i >= 0 {
		s.heard = time.Now()
		return fmt.Sprintf("node %s runs, but is still marked %s", absent[i].ID, absent[i].State)
	}
	down := slices.IndexFunc(absent, func(n api.Node) bool { return n.State == "down" })
	if down >= 0 && time.Since(s.heard) < startGrace {
		return fmt.Sprintf("node %s may be starting", absent[down].ID)
	}
	return ""
}
