package node

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/control"
	"github.com/ais/ais/disk"
	diskhealth "github.com/ais/ais/health"
	"github.com/ais/ais/mountpath"
)

// patients implements health.Disks: it shows the checker the mountpaths of this target.
type patients struct{ *node }

// List implements health.Disks.
func (n patients) List() (all []diskhealth.Disk) {
	for _, p := range n.disks.Paths() {
		d := diskhealth.Disk{ID: p.ID, Dir: p.Data(), State: diskhealth.Off, Verify: p.Verify, Traffic: &p.Traffic}
		switch state := p.State(); {
		case state.Readable() && p.Err() == nil:
			d.State = diskhealth.Serving
		case state.Readable(), state == mountpath.Lost:
			d.State = diskhealth.Faulty
		}
		all = append(all, d)
	}
	return all
}

// Disable implements health.Disks.
func (n patients) Disable(id ais.MountpathID, reason error) { n.target.Fail(id, reason) }

// Enable implements health.Disks.
func (n patients) Enable(ctx context.Context, id ais.MountpathID) error {
	return n.target.Enable(ctx, id, "")
}

// checkDisks looks after the disks while the target serves.
func (n *node) checkDisks(ctx context.Context) error {
	m := newDiskMetrics(n.disks)
	if err := n.metrics.Register(m); err != nil {
		return ais.Errorf(ais.Internal, "metrics of the disks: %w", err)
	}
	defer n.metrics.Unregister(m)
	return diskhealth.New(diskhealth.Options{Disks: patients{n}, FS: disk.OS(), Clock: consensus.BootClock, Log: n.log,
		Config: func() diskhealth.Config { return diskHealthConfig(n.configured()) },
		Probed: m.probed, Events: m.count}).Run(ctx)
}

func diskHealthConfig(c *control.Config) diskhealth.Config {
	return diskhealth.Config{Probe: c.Get(control.MountpathProbe).Duration(), ErrorLimit: int(c.Get(control.MountpathIOErrLimit).Int()),
		Slow: int(c.Get(control.MountpathSlow).Int()), AutoEnable: c.Get(control.MountpathAutoEnable).Bool()}
}

// diskMetrics shows the traffic of the disks to Prometheus, and what their checker finds.
type diskMetrics struct {
	disks    *mountpath.Set
	probe    *prometheus.GaugeVec
	verdicts *prometheus.CounterVec
}

func newDiskMetrics(disks *mountpath.Set) *diskMetrics {
	return &diskMetrics{disks,
		prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "ais_mountpath_probe_seconds",
			Help: "Duration of the last probe, which writes, syncs, reads and removes a small file."}, []string{"mountpath"}),
		prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ais_mountpath_verdicts_total",
			Help: "Times that the disk was disabled for a fault, enabled again, or found healthy while out of service."}, []string{"mountpath", "verdict"})}
}

func (m *diskMetrics) probed(id ais.MountpathID, took time.Duration) {
	m.probe.WithLabelValues(id.String()).Set(took.Seconds())
}

func (m *diskMetrics) count(v diskhealth.Verdict) {
	m.verdicts.WithLabelValues(v.Disk.String(), v.Action.String()).Inc()
}

// diskMetric is one figure of the traffic.
type diskMetric struct {
	name, help string
	value      func(*disk.Work) float64
}

func diskMetricTable() []diskMetric {
	return []diskMetric{
		{"operations_total", "I/O operations on the disk.", func(w *disk.Work) float64 { return float64(w.Ended) }},
		{"read_bytes_total", "Bytes read from volumes.", func(w *disk.Work) float64 { return float64(w.Read) }},
		{"written_bytes_total", "Bytes written to volumes.", func(w *disk.Work) float64 { return float64(w.Written) }},
		{"timed_operations_total", "I/O operations whose duration was sampled (one in 16).", func(w *disk.Work) float64 { return float64(w.Timed) }},
		{"timed_seconds_total", "Total duration of the sampled I/O operations.", func(w *disk.Work) float64 { return w.Spent.Seconds() }},
		{"minor_faults_total", "I/O errors that disable the disk only if they are frequent and a probe fails too.", func(w *disk.Work) float64 { return float64(w.Minor) }},
		{"major_faults_total", "I/O errors that disable the disk at once.", func(w *disk.Work) float64 { return float64(w.Major) }},
	}
}

func (m diskMetric) describe() *prometheus.Desc {
	return prometheus.NewDesc("ais_mountpath_"+m.name, m.help, []string{"mountpath"}, nil)
}

// Describe implements prometheus.Collector.
func (m *diskMetrics) Describe(ch chan<- *prometheus.Desc) {
	m.probe.Describe(ch)
	m.verdicts.Describe(ch)
	for _, one := range diskMetricTable() {
		ch <- one.describe()
	}
}

// Collect implements prometheus.Collector.
func (m *diskMetrics) Collect(ch chan<- prometheus.Metric) {
	m.probe.Collect(ch)
	m.verdicts.Collect(ch)
	for _, p := range m.disks.Paths() {
		work := p.Traffic.Work()
		for _, one := range diskMetricTable() {
			ch <- prometheus.MustNewConstMetric(one.describe(), prometheus.CounterValue, one.value(&work), p.ID.String())
		}
	}
}
