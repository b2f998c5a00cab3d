package dispatch

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
)

// jobMetrics shows jobs to Prometheus: the register, as every node has it, and what this node does as a runner. Its labels are
// the kinds and states that the program knows.
type jobMetrics struct{ *Service }

// Metrics returns the collector of the job metrics.
func (s *Service) Metrics() prometheus.Collector { return jobMetrics{s} }

// jobMetric is one figure, by kind.
type jobMetric struct {
	name, help string
	value      func(xact.Speed) float64
}

func jobMetricTable() []jobMetric {
	return []jobMetric{
		{"ais_jobs_ended_total", "Jobs and passes that have ended on this node.", func(s xact.Speed) float64 { return float64(s.Ended) }},
		{"ais_jobs_failed_total", "Jobs and passes that have failed on this node.", func(s xact.Speed) float64 { return float64(s.Failed) }},
		{"ais_jobs_seconds_total", "Time that this node spent on jobs that have ended.",
			func(s xact.Speed) float64 { return s.Seconds }},
		{"ais_jobs_objects_total", "Objects processed by jobs on this node.", func(s xact.Speed) float64 { return float64(s.Objects) }},
		{"ais_jobs_bytes_total", "Bytes processed by jobs on this node.", func(s xact.Speed) float64 { return float64(s.Bytes) }},
	}
}

func (m jobMetric) describe() *prometheus.Desc {
	return prometheus.NewDesc(m.name, m.help, []string{"kind"}, nil)
}

func jobsDesc() *prometheus.Desc {
	return prometheus.NewDesc("ais_jobs", "Unfinished jobs in the cluster, by state. Pending jobs are waiting for a worker.", []string{"kind", "state"}, nil)
}

func inSyncDesc() *prometheus.Desc {
	return prometheus.NewDesc("ais_jobs_in_sync", "1 if no job of this kind is running or waiting.", []string{"kind"}, nil)
}

func completedDesc() *prometheus.Desc {
	return prometheus.NewDesc("ais_jobs_last_completed_timestamp_seconds", "Unix time at which a job of this kind last completed; 0 if the job table has none.", []string{"kind"}, nil)
}

func placesDesc() *prometheus.Desc {
	return prometheus.NewDesc("ais_jobs_places", "Worker slots of this node: configured (all) and in use (taken).", []string{"use"}, nil)
}

// Describe implements prometheus.Collector.
func (jobMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- jobsDesc()
	ch <- inSyncDesc()
	ch <- completedDesc()
	ch <- placesDesc()
	for _, m := range conversionGauges(nil, time.Time{}) {
		ch <- m.Desc()
	}
	for _, m := range jobMetricTable() {
		ch <- m.describe()
	}
}

// Collect implements prometheus.Collector.
func (j jobMetrics) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	open := map[string]map[control.XactionState]int{}
	completed := map[string]int64{}
	for _, x := range j.config.State.View().Xactions() {
		if x.State == control.XactionCompleted {
			completed[x.Kind] = max(completed[x.Kind], x.Ended)
		}
		if !x.State.Finished() {
			if open[x.Kind] == nil {
				open[x.Kind] = map[control.XactionState]int{}
			}
			open[x.Kind][x.State]++
		}
	}
	for _, k := range xact.All() {
		for _, state := range []control.XactionState{control.XactionPending, control.XactionAssigned, control.XactionRunning, control.XactionStuck} {
			gauge(jobsDesc(), float64(open[k.Name][state]), k.Name, state.String())
		}
		gauge(inSyncDesc(), float64(1-min(1, len(open[k.Name]))), k.Name)
		gauge(completedDesc(), float64(completed[k.Name])/1000, k.Name)
	}
	for _, m := range conversionGauges(j.config.State.View().Xactions(), time.Now()) {
		ch <- m
	}
	r := j.runner
	if r == nil {
		return
	}
	working := 0
	for _, t := range r.Reports() {
		if t.Stage == xact.Working {
			working++
		}
	}
	gauge(placesDesc(), float64(j.config.State.Config().Get(control.JobsTasks).Int()), "all")
	gauge(placesDesc(), float64(working), "taken")
	speeds := r.Speeds()
	for _, k := range xact.All() { // also at 0, or increase() would miss the first failure
		for _, m := range jobMetricTable() {
			ch <- prometheus.MustNewConstMetric(m.describe(), prometheus.CounterValue, m.value(speeds[k.Name]), k.Name)
		}
	}
}
