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

// startingNode describes a target that runs again, although the map still has it down or out, or returns "". It leaves out
// the ends of broken links, which stay down.
func startingNode(ctx context.Context, r *remote, cluster *api.Cluster) string {
	absent := slices.DeleteFunc(slices.Clone(cluster.Nodes), func(n api.Node) bool {
		cutOff := func(l api.Link) bool { return l.State != "slow" && (l.From == n.ID || l.To == n.ID) }
		return n.State != "down" && n.State != "out" || !slices.Contains(n.Roles, "target") || slices.ContainsFunc(cluster.Links, cutOff)
	})
	runs := flow.Map(len(absent), flow.Unlimited, func(i int) bool {
		err := r.DecodeMap(ctx, absent[i].ID, new(json.RawMessage))
		return err == nil || ais.IsKind(err, ais.StaleMap)
	})
	if i := slices.Index(runs, true); i >= 0 {
		return fmt.Sprintf("node %s runs, but is still marked %s", absent[i].ID, absent[i].State)
	}
	return ""
}
