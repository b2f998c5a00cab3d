package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// startingNode describes a target that runs, although the map has it down or out, or returns "". The end of a broken link
// stays away, and is left out once it is out. Before that its links prove nothing: those to a stopped node are broken too.
func startingNode(ctx context.Context, r *remote, cluster *api.Cluster) string {
	absent := slices.DeleteFunc(slices.Clone(cluster.Nodes), func(n api.Node) bool {
		return n.State != "down" && n.State != "out" || !slices.Contains(n.Roles, "target")
	})
	runs := flow.Map(len(absent), flow.Unlimited, func(i int) bool {
		n := absent[i]
		broken := func(l api.Link) bool { return l.State != "slow" && (l.From == n.ID || l.To == n.ID) }
		setAside := n.State == "out" && slices.ContainsFunc(cluster.Links, broken)
		err := r.DecodeMap(ctx, n.ID, new(json.RawMessage))
		return ais.IsKind(err, ais.StaleMap) || err == nil && !setAside
	})
	if i := slices.Index(runs, true); i >= 0 {
		return fmt.Sprintf("node %s runs, but is still marked %s", absent[i].ID, absent[i].State)
	}
	return ""
}
