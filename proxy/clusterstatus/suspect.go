package clusterstatus

import (
	"fmt"
	"slices"
	"strings"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

// addSuspectBuckets names the buckets that a node has served with records from beyond the control state, or may have.
func addSuspectBuckets(c *api.Cluster, view *control.View, nodes []surveyed) {
	for _, n := range nodes {
		if n.report == nil {
			continue
		}
		var names []string
		for _, id := range n.report.SuspectBuckets {
			if b, ok := view.BucketByID(id); ok {
				names = append(names, b.Name)
			}
		}
		if len(names) == 0 {
			continue
		}
		slices.Sort(names)
		c.Notes = append(c.Notes, fmt.Sprintf("node %s had newer records than the restored control state, so these buckets may hold objects of "+
			"other buckets, or lack writes: %s. Check them, and then remove %s on that node", n.ID, strings.Join(names, ", "), n.report.SuspectFile))
	}
}
