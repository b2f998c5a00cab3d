package node

import (
	"context"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

// mountpathCall has a node change one of its mountpaths, and returns its mountpaths after that.
var mountpathCall = rpc.Method[mountpathOrder, []api.Mountpath]{Path: "/node/mountpath", JSON: true}

type mountpathOrder struct {
	Verb api.MountpathVerb `json:"verb"`
	api.MountpathChange
}

// ChangeMountpath implements api.Operator.
func (n operator) ChangeMountpath(ctx context.Context, id ais.NodeID, verb api.MountpathVerb, c api.MountpathChange) ([]api.Mountpath, error) {
	order := mountpathOrder{verb, c}
	if id == n.record.Node {
		return n.changeMountpath(ctx, &order)
	}
	return mountpathCall.Call(ctx, n.network.ByID(), id, order)
}

func (n *node) serveMountpath(ctx context.Context, _ ais.NodeID, order mountpathOrder) ([]api.Mountpath, error) {
	return n.changeMountpath(ctx, &order)
}

func (n *node) changeMountpath(ctx context.Context, order *mountpathOrder) ([]api.Mountpath, error) {
	t, err := n.holds()
	if err != nil {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx) // whoever asked may go, and it is done all the same
	if order.Verb == api.AttachMountpath {
		_, err = t.Attach(ctx, order.Path)
	} else {
		var p *mountpath.Path
		if p, err = n.mountpathNamed(order.Path); err != nil {
			return nil, err
		}
		switch order.Verb {
		case api.DetachMountpath, api.DisableMountpath:
			err = t.Retire(ctx, p.ID, order.Verb == api.DetachMountpath, order.Force)
		case api.EnableMountpath:
			err = t.Enable(ctx, p.ID, order.At)
		case api.ForgetMountpath:
			if order.Force || p.State().Readable() { // the latter is refused
				err = t.Forget(ctx, p.ID)
			} else {
				err = t.Retire(ctx, p.ID, true, false)
			}
		default:
			err = ais.Errorf(ais.Invalid, "unknown mountpath action %.100q", order.Verb)
		}
	}
	if err != nil {
		return nil, err
	}
	n.log.Info("mountpath changed by an operator", "do", order.Verb, "mountpath", order.Path, "force", order.Force)
	n.fitHeap()
	if order.Weigh {
		n.weigher.tell(ctx, n.weigher.measure(ctx))
	}
	return n.reportMountpaths(ctx, t), nil
}

// fitHeap counts mountpaths that are out of service too, because they can return without a command.
func (n *node) fitHeap() {
	if n.surroundings.Heap != nil {
		n.surroundings.Heap.Fit(len(n.disks.Paths()))
	}
}

// mountpathNamed finds a mountpath by its directory or id.
func (n *node) mountpathNamed(name string) (*mountpath.Path, error) {
	for _, p := range n.disks.Paths() {
		if p.Dir == filepath.Clean(name) || p.ID.String() == name {
			return p, nil
		}
	}
	return nil, ais.Errorf(ais.NotFound, "node %s has no mountpath %q", n.record.Node, name)
}

// reportMountpaths says how the disks of a target stand. It looks at them.
func (n *node) reportMountpaths(ctx context.Context, t *target.Target) []api.Mountpath {
	stores := t.Status()
	paths := make([]*mountpath.Path, len(stores))
	for i := range stores {
		paths[i] = stores[i].Path
	}
	all := make([]api.Mountpath, len(paths))
	usage := n.disks.Usage(ctx, paths)
	for i, p := range paths {
		s := &stores[i]
		m := api.Mountpath{ID: p.ID.String(), Path: p.Dir, State: p.State().String(), Total: usage[i].Total, Free: usage[i].Free, Sharing: usage[i].Sharing,
			Used: s.Stats.Live + s.Stats.Dead + s.Stats.Index, Reserved: s.Stats.Reserve,
			Leaving: int64(s.Leaving), Waiting: int64(s.Waiting), Failed: int64(s.Failed), Missed: int64(s.Missed)}
		m.Full = s.Err == nil && m.Total > 0 && (s.Stats.Free < m.Reserved || s.Stats.Refusing && s.Stats.Free < 2*m.Reserved+ais.ExtentMax)
		m.Shortage = waitingForSpace(p.Space)
		if s.Err != nil {
			if m.Error = s.Err.Error(); p.State().Readable() {
				m.State = mountpath.Lost.String() // or about to be
			}
		}
		all[i] = m
	}
	n.reportInspections(t, all)
	return all
}
