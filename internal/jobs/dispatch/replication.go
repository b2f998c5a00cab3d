package dispatch

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/internal/cluster/nodestate"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/xact/replicate"
)

// WatchReplications finds the replicated buckets that need a job, until ctx ends. The primary runs it.
func (s *Service) WatchReplications(ctx context.Context) { replicate.Watch(ctx, s.env) }

// ProbeDestination implements api.Replication.
func (s *Service) ProbeDestination(ctx context.Context, at remote.Location) error {
	c, err := s.config.Remote(ctx, at.Remote)
	if err != nil {
		return err
	}
	return replicate.Probe(ctx, c, at)
}

// PendingChanges implements api.Replication.
func (s *Service) PendingChanges(ctx context.Context, of *replicate.Status) (count int, more bool, err error) {
	return of.Pending(ctx, s.config.Feed)
}

type replicationMetrics struct {
	state                *nodestate.State
	exports              func() bool
	lag, failed, skipped *prometheus.Desc
}

// ReplicationMetrics returns the collector for replicated buckets. It reports them while exports returns true.
func (s *Service) ReplicationMetrics(exports func() bool) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help+" Only voters report it.", []string{"bucket"}, nil)
	}
	return &replicationMetrics{s.config.State, exports,
		desc("ais_bucket_replication_lag_seconds", "Age of the oldest change of a replicated bucket that has not reached its destination."),
		desc("ais_bucket_replication_failed_objects", "Objects of a replicated bucket that failed and are being retried, counted up to 40."),
		desc("ais_bucket_replication_skipped_objects", "Objects of a replicated bucket that cannot be replicated, counted up to 20.")}
}

// Describe implements prometheus.Collector.
func (m *replicationMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- m.lag
	ch <- m.failed
	ch <- m.skipped
}

// Collect implements prometheus.Collector.
func (m *replicationMetrics) Collect(ch chan<- prometheus.Metric) {
	if !m.exports() {
		return
	}
	view := m.state.View()
	for id := range view.Replications() {
		b, _ := view.BucketByID(id)
		if s, err := replicate.StatusOf(view, b, time.Now()); err == nil {
			ch <- prometheus.MustNewConstMetric(m.lag, prometheus.GaugeValue, s.Lag.Seconds(), b.Name)
			ch <- prometheus.MustNewConstMetric(m.failed, prometheus.GaugeValue, float64(len(s.Failed)), b.Name)
			ch <- prometheus.MustNewConstMetric(m.skipped, prometheus.GaugeValue, float64(len(s.Skipped)), b.Name)
		}
	}
}
