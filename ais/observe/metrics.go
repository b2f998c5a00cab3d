package observe

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auditlog"
)

// Certificate exports when a certificate expires. Its name is the value of the label "certificate".
func Certificate(name string, expiry func() time.Time) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "ais_certificate_expiry_timestamp_seconds",
		Help:        "Unix time at which a certificate expires: that of the public port (public, only with TLS), of the cluster port (node), or of the cluster CA (ca).",
		ConstLabels: prometheus.Labels{"certificate": name}}, func() float64 { return float64(expiry().Unix()) })
}

// Metrics exports the counts of the audit logs.
func (s *Service) Metrics() prometheus.Collector {
	return &auditMetrics{logs: map[string]*auditlog.Log{api.LogAudit: s.Audit, api.LogRequests: s.Requests},
		written: prometheus.NewDesc("ais_audit_log_lines_total", "Lines written to the audit log (audit) or the request log (requests).", []string{"log"}, nil),
		dropped: prometheus.NewDesc("ais_audit_log_dropped_total", "Lines lost because the disk was too slow (queue_full) or a write failed (write_error).",
			[]string{"log", "reason"}, nil),
		queued: prometheus.NewDesc("ais_audit_log_queued_bytes", "Bytes waiting to be written. Beyond 4 MiB, lines are dropped.", []string{"log"}, nil),
	}
}

type auditMetrics struct {
	logs                     map[string]*auditlog.Log
	written, dropped, queued *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (m *auditMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- m.written
	ch <- m.dropped
	ch <- m.queued
}

// Collect implements prometheus.Collector.
func (m *auditMetrics) Collect(ch chan<- prometheus.Metric) {
	for name, log := range m.logs {
		s := log.Stats()
		ch <- prometheus.MustNewConstMetric(m.written, prometheus.CounterValue, float64(s.Written), name)
		ch <- prometheus.MustNewConstMetric(m.dropped, prometheus.CounterValue, float64(s.Overflowed), name, "queue_full")
		ch <- prometheus.MustNewConstMetric(m.dropped, prometheus.CounterValue, float64(s.Failed), name, "write_error")
		ch <- prometheus.MustNewConstMetric(m.queued, prometheus.GaugeValue, float64(s.QueuedBytes), name)
	}
}
