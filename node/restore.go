package node

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/control/raftlog"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/cluster/nodenet"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/redundancy/restore"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

// A node restored from a snapshot has forgotten votes, log entries and writes that it once acknowledged. Package restore
// finds that out. The node then discards its control log, joins again, and compares all its data with the other replicas.

// recall asks the peers about this node. It must run before the node has sent any other message.
func (n *node) recall(ctx context.Context) (err error) {
	start := restore.Start{Generation: n.state.Map().Generation(), Epoch: n.record.Epoch, Seat: n.boot.Seat, Logged: ais.ControlIndex(n.boot.Snapshot.Index)}
	if count := len(n.boot.Entries); count > 0 {
		start.Logged = ais.ControlIndex(n.boot.Entries[count-1].GetIndex())
	}
	n.confirmed, err = start.Judge(restore.Recall(ctx, n.clusterHosts(), func(host string) rpc.Caller { return nodenet.At(n.endpoint, host) }))
	return err
}

// followIncarnation stops the node if the map shows that it was restored.
func (n *node) followIncarnation(ctx context.Context) (found error) {
	if err := n.await(ctx, func(v *control.View) bool {
		found = restore.Superseded(v.Map(), n.record.Node, n.epoch())
		return found != nil
	}); err != nil {
		return endOf(ctx, err)
	}
	return found
}

// rejoinRestored prepares the next start of a stopped node that was restored.
func rejoinRestored(cfg Config, s Surroundings, found restore.Error) error {
	if err := found.Save(disk.OS(), cfg.Dir); err != nil || found.DisksOnly {
		return err
	}
	aside, err := raftlog.SetAside(disk.OS(), filepath.Join(cfg.Dir, "control"))
	if err == nil {
		s.Log.Warn("this node was restored to an earlier state and joins again; if it was the only voter, run 'ais cluster force-new' on another node", "aside", aside)
	}
	return err
}

// checkRestore compares the disks with the peers before the target runs, and marks their data as outdated if they
// were restored.
func (n *node) checkRestore(ctx context.Context) (err error) {
	if n.target != nil {
		disks := target.RestoreDisks(n.target)
		disks.Intact = func() bool {
			a := n.disks.Arrangement()
			return len(a.Missed)+len(a.Forgotten) == 0 && !slices.ContainsFunc(a.Paths, func(p *mountpath.Path) bool { return p.State().Readable() && p.Err() != nil })
		}
		err = n.restores.Check(ctx, disks, n.restored || disks.LostConfirmed(n.confirmed), func(ctx context.Context, only []ais.MountpathID) error {
			n.log.Warn("the disks may lack acknowledged writes: comparing all slots with their other replicas", "only", only)
			n.replica.StandingChanged()
			var m *cmap.Map
			err := n.await(ctx, func(v *control.View) bool {
				m = v.Map()
				me, ok := m.Node(n.record.Node)
				return ok && me.Epoch == n.epoch()
			})
			if err == nil {
				err = n.feeds.Restored(ctx)
			}
			if err != nil {
				return err
			}
			return disks.Outdate(ctx, m.Version()-1, only...) // this incarnation began under a map of its own
		})
	}
	if err != nil || !n.restored {
		return err
	}
	return restore.Forget(disk.OS(), n.cfg.Dir)
}
