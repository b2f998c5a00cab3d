package node

import (
	"context"
	"path/filepath"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/internal/rpc"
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
		n.tellWeight(n.weight())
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

// How the weight of this node in the map follows its mountpaths. Each change moves slots between nodes, so a disk that is
// replaced within the hour changes nothing.
const (
	weighEvery  = time.Minute
	weighAfter  = time.Hour
	weighTenths = 1 // least difference that counts, in tenths of what the map has
)

// weight is what this target weighs: the capacity of its mountpaths, those that are out of service too, in GiB.
func (n *node) weight() (sum uint32) {
	for _, p := range n.disks.Paths() {
		if p.State() != mountpath.Detaching {
			sum += p.Weight
		}
	}
	return sum
}

// tellWeight has the map know what this target weighs.
func (n *node) tellWeight(weight uint32) {
	n.weighs.Store(weight)
	n.replica.StandingChanged()
}

// followWeight tells of a weight that has been another for long.
func (n *node) followWeight(ctx context.Context) error {
	s := scales{told: n.weight()} // this start has said so
	for {
		if err := wait(ctx, weighEvery); err != nil {
			return endOf(ctx, err)
		}
		if told := n.weighs.Load(); told != 0 {
			s.told = told
		}
		if s.weigh(time.Now(), n.weight()) {
			n.tellWeight(s.told)
		}
	}
}

// scales decides when a weight has been another for long enough.
type scales struct {
	told  uint32    // what the map has
	since time.Time // when it was found to be another; zero: it is not
}

// weigh reports whether the map is to know the weight of now, which is told then.
func (s *scales) weigh(now time.Time, weight uint32) bool {
	difference := max(weight, s.told) - min(weight, s.told)
	switch {
	case weight == 0 || 10*uint64(difference) < weighTenths*uint64(s.told):
		s.since = time.Time{}
	case s.since.IsZero():
		s.since = now
	case now.Sub(s.since) >= weighAfter:
		s.told, s.since = weight, time.Time{}
		return true
	}
	return false
}
