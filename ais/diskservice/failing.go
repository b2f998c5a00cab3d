package diskservice

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

// failingCheckEvery leaves a dead disk the time to fail its probe first.
const failingCheckEvery = 5 * time.Second

// wear is what is known of the read errors of one disk.
type wear struct {
	forgiven int64  // files that had read errors when it was last drained: an operator has enabled it in spite of them
	obstacle string // the last logged reason for not draining it
}

// DrainFailingDisks disables a disk that has had read errors in more than mountpath.io_err_limit files, as an operator
// would. The disk stays readable until all its data has moved, so a last copy that cannot be read keeps it in service.
func (s *Service) DrainFailingDisks(ctx context.Context, t *target.Target) error {
	var wears map[*mountpath.Path]*wear // a disk that returns is another Path, and is counted anew
	for flow.Poll(ctx, failingCheckEvery) {
		limit := s.State.Config().Get(control.MountpathIOErrLimit).Int()
		earlier := wears
		wears = map[*mountpath.Path]*wear{}
		var failing []*mountpath.Path
		for _, p := range s.Disks.Paths() {
			wears[p] = earlier[p]
			if wears[p] == nil {
				wears[p] = &wear{}
			}
			files := p.Traffic.Work().UnreadableFiles - wears[p].forgiven
			if files > limit && p.State() == mountpath.Enabled && p.Err() == nil {
				failing = append(failing, p)
			}
		}
		for _, p := range failing {
			s.drainFailing(ctx, t, p, failing, wears[p])
		}
	}
	return nil
}

func (s *Service) drainFailing(ctx context.Context, t *target.Target, p *mountpath.Path, failing []*mountpath.Path, w *wear) {
	files := p.Traffic.Work().UnreadableFiles
	err := s.planDrain(ctx, t, p, failing).obstacle()
	if err == nil {
		err = t.Disks().Retire(ctx, p.ID, false, false)
	}
	if err != nil {
		if w.obstacle != err.Error() && ctx.Err() == nil {
			s.Log.Error("mountpath has many read errors and cannot be drained: replace its disk", "mountpath", p.Dir, "files", files, "reason", err)
		}
		w.obstacle = err.Error()
		return
	}
	*w = wear{forgiven: files}
	s.Log.Error("mountpath has many read errors and is being drained: replace its disk", "mountpath", p.Dir, "files", files)
	s.Changed()
	s.share.afterCommand(ctx, s, t, false)
}

// drain is a proposal to empty one disk of a node.
type drain struct {
	disk       api.Mountpath
	receivers  []api.Mountpath // the sound disks of its pool, one for each other filesystem
	moving     bool            // the node is moving or restoring other data
	targets    int
	policies   []ais.Policy // of all buckets
	holdsCopy  bool         // its pool holds replicas
	holdsShard bool         // its pool holds shards
}

func (s *Service) planDrain(ctx context.Context, t *target.Target, p *mountpath.Path, failing []*mountpath.Path) *drain {
	view := s.State.View()
	d := &drain{targets: max(len(view.Map().Members()), 1), holdsCopy: p.Pool() == mountpath.Main, holdsShard: !s.Disks.Arrangement().ClosedToShards(p)}
	for _, b := range view.Buckets() {
		d.policies = append(d.policies, view.Policy(b))
	}
	reports := map[string]api.Mountpath{}
	for _, m := range s.Report(ctx, t) {
		reports[m.ID] = m
		d.moving = d.moving || m.Paused || m.Missed > 0 || m.State == mountpath.Disabling.String() || m.State == mountpath.Detaching.String()
	}
	d.disk = reports[p.ID.String()]
	taken := map[string]bool{} // filesystems
	for _, other := range failing {
		taken[other.Filesystem()] = true
	}
	for _, other := range s.Disks.Paths() {
		m := reports[other.ID.String()]
		if m.State == api.StateEnabled && m.Error == "" && other.Pool() == p.Pool() && !taken[other.Filesystem()] {
			taken[other.Filesystem()] = true
			d.receivers = append(d.receivers, m)
		}
	}
	return d
}

// spareParts is the inverse of the part of the receivers that clients must still be able to fill after a drain.
const spareParts = 10

// obstacle says why the disk is better left in service, or is nil.
func (d *drain) obstacle() error {
	needed := 1
	for _, policy := range d.policies {
		if d.holdsCopy {
			needed = max(needed, (policy.Copies+d.targets-1)/d.targets)
		}
		if d.holdsShard {
			needed = max(needed, (policy.Data+policy.Parity+d.targets-1)/d.targets)
		}
	}
	var room int64
	for _, m := range d.receivers {
		room += m.Free - m.Reserved - m.Total/spareParts
	}
	switch {
	case d.disk.Error != "":
		return errors.New("it is not serving")
	case d.moving:
		return errors.New("another disk of the node is being drained or restored")
	case len(d.receivers) < needed:
		return errors.New("the node has too few other sound disks for the policies of the buckets")
	case room < d.disk.Used:
		return errors.New("its data does not fit on the node's other disks")
	}
	return nil
}
