package replicate

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/xact/job"
)

type metrics struct {
	state                           job.State
	exports                         func() bool
	lag, failed, skipped, deletions *prometheus.Desc
}

// Metrics returns the collector for replicated buckets. It reports them while exports returns true.
func Metrics(state job.State, exports func() bool) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help+" Only voters report it.", []string{"bucket"}, nil)
	}
	return &metrics{state, exports,
		desc("ais_bucket_replication_lag_seconds", "Age of the oldest change of a replicated bucket that has not reached its destination."),
		desc("ais_bucket_replication_failed_objects", "Objects of a replicated bucket that failed and are being retried, counted up to 40."),
		desc("ais_bucket_replication_skipped_objects", "Objects of a replicated bucket that cannot be replicated, counted up to 20."),
		desc("ais_bucket_replication_pending_deletions", "Deletions in a replicated bucket that are kept until its destination has them, counted from a lag of 10 seconds on.")}
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- m.lag
	ch <- m.failed
	ch <- m.skipped
	ch <- m.deletions
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	if !m.exports() {
		return
	}
	view := m.state.View()
	for id := range view.Replications() {
		b, _ := view.BucketByID(id)
		if s, err := StatusOf(view, b, time.Now()); err == nil {
			ch <- prometheus.MustNewConstMetric(m.lag, prometheus.GaugeValue, s.Lag.Seconds(), b.Name)
			ch <- prometheus.MustNewConstMetric(m.failed, prometheus.GaugeValue, float64(len(s.Failed)), b.Name)
			ch <- prometheus.MustNewConstMetric(m.skipped, prometheus.GaugeValue, float64(len(s.Skipped)), b.Name)
			ch <- prometheus.MustNewConstMetric(m.deletions, prometheus.GaugeValue, float64(s.Deletions), b.Name)
		}
	}
}
