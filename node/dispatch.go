package node

import (
	"context"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/internal/jobs/dispatch"
	"github.com/ais/ais/internal/request/buckets"
	"github.com/ais/ais/internal/request/gate"
	"github.com/ais/ais/runner"
	"github.com/ais/ais/volume"
	"github.com/ais/ais/xact/convert"
)

// cursorsBase is the directory of job cursors, in the node's own directory.
const cursorsBase = "jobs"

func (n *node) openDispatch() {
	n.dispatch = dispatch.New(dispatch.Config{State: n.state, Roles: n.cfg.Roles, Epoch: n.epoch, Clock: consensus.BootClock,
		Primary: func() ais.NodeID { return n.replica.Status().Primary },
		Network: n.network.ByID(), Guard: n.guard.Load(), Cursors: runner.CursorDir(filepath.Join(n.cfg.Dir, cursorsBase)),
		Objects: n.everywhere, Feed: n.feeds, Access: n.jobAccess(), Sets: n.coded, Target: n.holds, UpdateBucket: n.buckets.UpdateBucket,
		Disks: func(ctx context.Context, id ais.NodeID) ([]ais.MountpathID, error) {
			return api.DisksInService(ctx, peers{n}, id)
		},
		Removal: dispatch.Removal{Access: n.jobAccess(), Buckets: n.buckets}, Results: runner.CursorDir(filepath.Join(n.cfg.Dir, auditsBase)),
		CaughtUp: func(ctx context.Context, m *cmap.Map) bool { return n.redundancy.CaughtUp(ctx, m) },
		Remote:   n.remotes.Client, ImportStore: n.local, ImportRules: n.importRules(),
		Chunks: deviceChunks{n.block.Chunks, n.emptiness},
		Shards: func(ctx context.Context) volume.Shards { return packed{ctx, n.coded, n.reclaim} }, Plans: &n.merges,
		Memory: n.shares(), Log: n.log})
}

func (n *node) deletes() dispatch.Deletes {
	return dispatch.Deletes{State: n.state, Buckets: n.buckets, Log: n.log}
}

func (n *node) jobAccess() dispatch.Access {
	return dispatch.Access{State: n.state, Gate: func() *gate.Gate {
		if d := n.doors.Load(); d != nil {
			return d.Jobs
		}
		return nil
	}}
}

func (n *node) importRules() dispatch.ImportRules {
	return dispatch.ImportRules{Access: n.jobAccess(), Envelopes: func() gate.Envelopes {
		if d := n.doors.Load(); d != nil {
			return d.Envelopes
		}
		return nil
	}}
}

func (n *node) awaitConvertJob(ctx context.Context, b *ais.Bucket) {
	ctx, cancel := context.WithTimeout(ctx, buckets.Patience) // if all runners are busy, the job starts later
	defer cancel()
	convert.AwaitJob(ctx, n.state, b)
}
