package block

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/cmap/control"
)

// metrics implements iscsi.Observer and prometheus.Collector.
type metrics struct {
	service *Service
	logins  *prometheus.CounterVec

	commands, failures, bytes *prometheus.CounterVec
	duration                  *prometheus.HistogramVec
	series                    sync.Map // seriesKey to *series

	devices, sessions, retries, renewals *prometheus.Desc
}

type seriesKey struct{ target, class string }

// series saves the lookup of labels for each command.
type series struct {
	device                    string
	commands, failures, bytes prometheus.Counter
	duration                  prometheus.Observer
}

func newMetrics(s *Service) *metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	return &metrics{service: s,
		logins:   counter("ais_block_logins_total", "iSCSI logins at this node, by result.", "result"),
		commands: counter("ais_block_commands_total", "SCSI commands that this node has served, by class: read, write, discard or other.", "device", "class"),
		failures: counter("ais_block_command_failures_total", "SCSI commands that did not end with GOOD status.", "device", "class"),
		bytes:    counter("ais_block_bytes_total", "Bytes that SCSI commands have transferred.", "device", "class"),
		duration: prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "ais_block_command_duration_seconds", Help: "Duration of SCSI commands.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 3, 12)}, []string{"class"}),
		devices: prometheus.NewDesc("ais_block_devices", "Block devices: those that this node serves (served), and those of the cluster "+
			"that have no live owner (unowned) or are offline after a possible loss (offline).", []string{"state"}, nil),
		sessions: prometheus.NewDesc("ais_block_sessions", "iSCSI sessions that this node serves.", nil, nil),
		retries:  prometheus.NewDesc("ais_block_retries_total", "Requests for chunks that this node has repeated.", nil, nil),
		renewals: prometheus.NewDesc("ais_block_token_renewals_total", "Fencing tokens that this node has replaced because a write got no answer.", nil, nil),
	}
}

// Metrics returns the collector of the service's metrics.
func (s *Service) Metrics() prometheus.Collector { return s.metrics }

// Login implements iscsi.Observer.
func (m *metrics) Login(result string) { m.logins.WithLabelValues(result).Inc() }

// Command implements iscsi.Observer. A snapshot counts for its device.
func (m *metrics) Command(target, class string, bytes int, took time.Duration, failed bool) {
	found, ok := m.series.Load(seriesKey{target, class})
	if !ok {
		d, _, err := m.service.config.State.View().DeviceByTarget(target)
		if err != nil {
			return
		}
		found = &series{device: d.Name, commands: m.commands.WithLabelValues(d.Name, class), failures: m.failures.WithLabelValues(d.Name, class),
			bytes: m.bytes.WithLabelValues(d.Name, class), duration: m.duration.WithLabelValues(class)}
		m.series.Store(seriesKey{target, class}, found)
	}
	s := found.(*series)
	s.commands.Inc()
	s.bytes.Add(float64(bytes))
	s.duration.Observe(took.Seconds())
	if failed {
		s.failures.Inc()
	}
}

// keep drops the series of devices that are gone.
func (m *metrics) keep(v *control.View) {
	m.series.Range(func(key, value any) bool {
		if _, _, err := v.DeviceByTarget(key.(seriesKey).target); err == nil {
			return true
		}
		name := value.(*series).device
		if d, err := v.Device(name); err != nil || d.State != control.DeviceReady {
			for _, vec := range [...]*prometheus.CounterVec{m.commands, m.failures, m.bytes} {
				vec.DeletePartialMatch(prometheus.Labels{"device": name})
			}
		}
		m.series.Delete(key)
		return true
	})
}

func (m *metrics) vectors() []prometheus.Collector {
	return []prometheus.Collector{m.logins, m.commands, m.failures, m.bytes, m.duration}
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) {
	for _, vec := range m.vectors() {
		vec.Describe(ch)
	}
	for _, d := range [...]*prometheus.Desc{m.devices, m.sessions, m.retries, m.renewals} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	for _, vec := range m.vectors() {
		vec.Collect(ch)
	}
	s, v := m.service, m.service.config.State.View()
	counts := map[string]int{"served": 0, "unowned": 0, "offline": 0}
	for _, d := range v.Devices() {
		if _, owned := v.OwnerOf(d); !owned && d.State == control.DeviceReady {
			counts["unowned"]++
		}
		if s.unit(d, nil) != nil {
			counts["served"]++
		}
		if d.Offline != "" {
			counts["offline"]++
		}
	}
	for state, n := range counts {
		ch <- prometheus.MustNewConstMetric(m.devices, prometheus.GaugeValue, float64(n), state)
	}
	ch <- prometheus.MustNewConstMetric(m.sessions, prometheus.GaugeValue, float64(len(s.access.Sessions())))
	ch <- prometheus.MustNewConstMetric(m.retries, prometheus.CounterValue, float64(s.Chunks.Retries.Load()))
	ch <- prometheus.MustNewConstMetric(m.renewals, prometheus.CounterValue, float64(s.Chunks.Renewals.Load()))
}
