package diskservice

import (
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/health"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target"
)

// patients implements health.Disks: it shows the checker the mountpaths of this target.
type patients struct {
	disks      *mountpath.Set
	target     *target.Target
	reopenings *reopenings
	returns    func(*mountpath.Path) bool // Service.followComeback
}

// List implements health.Disks.
func (n patients) List() (all []health.Disk) {
	for _, p := range n.disks.Paths() {
		d := health.Disk{ID: p.ID, Dir: p.Data(), State: health.Off, Verify: p.Verify, Traffic: &p.Traffic,
			Activity: n.disks.Activity(p), OldestCall: p.OldestCall(), Buffered: p.Buffered(), Returns: n.returns(p)}
		switch state := p.State(); {
		case state.Readable() && p.Err() == nil:
			d.State = health.Serving
		case slices.Contains(n.target.Disks().Paused(), p.ID):
			d.State = health.Paused
			reopening := n.reopenings.of(p.ID)
			d.Opening = reopening != nil
			d.Advancing = reopening != nil && !reopening.Stalled
		case state.Readable(), state == mountpath.Lost:
			d.State = health.Faulty
		}
		all = append(all, d)
	}
	return all
}

// Disable implements health.Disks.
func (n patients) Disable(id ais.MountpathID, reason error) { n.target.Disks().Fail(id, reason) }

// Enable implements health.Disks.
func (n patients) Enable(ctx context.Context, id ais.MountpathID) error {
	return n.target.Disks().Enable(ctx, id, "")
}

// CheckHealth looks after the disks until ctx ends, which must be after the target has. The registry has their metrics for
// that time. Once stopping is closed, even the last disks are given up if they hang.
func (s *Service) CheckHealth(ctx context.Context, t *target.Target, registry prometheus.Registerer, stopping <-chan struct{}) error {
	probe := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "ais_mountpath_probe_seconds",
		Help: "Duration of the last probe, which writes, syncs, reads and removes a small file."}, []string{"mountpath"})
	verdicts := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ais_mountpath_verdicts_total",
		Help: "Times that the disk was disabled for a fault, paused, enabled again, found healthy while out of service (well), slow, or normal again."}, []string{"mountpath", "verdict"})
	for _, m := range []prometheus.Collector{probe, verdicts, trafficMetrics(s.Disks)} {
		if err := registry.Register(m); err != nil {
			return ais.Errorf(ais.Internal, "metrics of the disks: %w", err)
		}
		defer registry.Unregister(m)
	}
	s.Disks.Supervise(true)
	defer s.Disks.Supervise(false)
	checker := health.New(health.Options{Disks: patients{s.Disks, t, &s.reopenings, s.followComeback}, FS: s.Machine.FS, Clock: s.Machine.Boot, Log: s.Log,
		Config:          func() health.Config { return HealthConfig(s.State.Config()) },
		Pause:           t.Disks().Pause,
		OldestIndexCall: s.IndexFS.Oldest,
		Asleep:          s.Asleep,
		Well:            func(id ais.MountpathID, well bool) { s.comebacks.with(id, func(c *comeback) { c.well = well }) },
		Probed: func(id ais.MountpathID, r health.Result) {
			s.comebacks.with(id, func(c *comeback) { c.probe = &r })
			if r.Err == nil {
				probe.WithLabelValues(id.String()).Set(r.Took.Seconds())
			}
		},
		Stopped: func(stopped, frozen bool) {
			s.stopped.Store(stopped)
			s.allHang.Store(frozen)
			if frozen {
				s.giveUpIfStopping(t, stopping)
			}
		},
		Events: func(v health.Verdict) {
			verdicts.WithLabelValues(v.Disk.String(), v.Action.String()).Inc()
			s.noteSpeed(v)
			if v.Action == health.Enable {
				s.comebacks.with(v.Disk, func(c *comeback) { c.countReturn(time.Now()) })
			}
		}})
	s.checker.Store(checker)
	defer s.checker.Store(nil)
	return checker.Run(ctx)
}

// Wake has the disks of this node probed. It reports whether each has passed or left service, and fails if one hangs.
func (s *Service) Wake(ctx context.Context) (done bool, err error) {
	checker := s.checker.Load()
	if checker == nil {
		return true, nil // no disk sleeps without it
	}
	state, err := checker.Wake(ctx)
	if state == health.Hung {
		return false, ais.Errorf(ais.Unavailable, "a disk of node %s does not wake", s.State.Self())
	}
	return state == health.Awake, err
}

// SpinUp starts the disks that may be asleep, and does not wait for them.
func (s *Service) SpinUp(ctx context.Context) {
	if s.State.View().Config().Get(control.MountpathSleep).Duration() > 0 {
		_, _ = s.Wake(ctx) // the checker deals with a disk that does not wake
	}
}

func (s *Service) giveUpIfStopping(t *target.Target, stopping <-chan struct{}) {
	select {
	case <-stopping:
		for _, p := range s.Disks.Paths() {
			t.Disks().Fail(p.ID, ais.Errorf(ais.Unavailable, "the disk hangs, and the node is stopping"))
		}
		s.IndexFS.Abandon() // last, or the stores would take its errors for a broken index
	default:
	}
}

func (s *Service) noteSpeed(v health.Verdict) {
	p := s.Disks.Arrangement().Path(v.Disk)
	if p != nil && (v.Action == health.Slow || v.Action == health.Normal) {
		p.SetSlow(v.Action == health.Slow)
	}
}

// HealthConfig takes the settings of the disk checker from the configuration.
func HealthConfig(c *control.Config) health.Config {
	return health.Config{Probe: c.Get(control.MountpathProbe).Duration(), ErrorLimit: int(c.Get(control.MountpathIOErrLimit).Int()),
		Slow: int(c.Get(control.MountpathSlow).Int()), AutoEnable: c.Get(control.MountpathAutoEnable).Bool(),
		OutAfter: c.Get(control.ClusterOutAfter).Duration(), Sleep: c.Get(control.MountpathSleep).Duration(), SpinUp: c.SpinUp()}
}

// Note counts the error of a store's event against its disk, unless the index lies on another. Pebble writes the index
// by itself, so the disk's own counters miss these errors.
func (s *Service) Note(id ais.MountpathID, e volume.Event) {
	if p := s.Disks.Arrangement().Path(id); p != nil && e.Err != nil && !e.IndexDevice {
		p.Traffic.Note(e.Err)
	}
}
