package node

import (
	"context"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/audit"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/auditor"
)

// auditsBase is the directory of the audit job's results, in the node's own directory.
const auditsBase = "audits"

func (n *node) openAuditor() {
	n.auditor = &auditor.Auditor{Self: n.record.Node, State: n.state, Network: n.network.ByID(), Jobs: n.dispatch, Remote: n.courier,
		Local: func() (auditor.Target, error) { return n.holds() }}
}

// Audit implements api.Jobs.
func (n jobs) Audit(ctx context.Context, deep bool) (*cmap.Map, *audit.Verdict, error) {
	return n.auditor.Audit(ctx, deep)
}

// Told implements api.Jobs.
func (n jobs) Told(ctx context.Context, m *cmap.Map) []audit.Told { return n.auditor.Told(ctx, m) }

func (n *node) bucketName(id ais.BucketID) string {
	if b, ok := n.replica.View().BucketByID(id); ok {
		return b.Name
	}
	return "bucket " + strconv.FormatUint(uint64(id), 10)
}
