package dispatch

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/convert"
)

// conversionGauges returns the progress of the unfinished convert jobs in the job table.
func conversionGauges(jobs []*control.Xaction, now time.Time) []prometheus.Metric {
	var remaining, rate float64
	var longest time.Duration
	for _, x := range jobs {
		if x.Kind != convert.Name || x.State.Finished() {
			continue
		}
		remaining += float64(max(0, x.Progress.BytesTotal-x.Progress.Bytes))
		spent := now.Sub(time.UnixMilli(x.Started))
		if x.State == control.XactionRunning && spent > 0 {
			_, left := xact.Estimate(x.Progress, spent)
			longest = max(longest, left)
			rate += float64(x.Progress.Bytes) / spent.Seconds()
		}
	}
	gauge := func(name, help string, value float64) prometheus.Metric {
		return prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, nil), prometheus.GaugeValue, value)
	}
	return []prometheus.Metric{
		gauge("ais_jobs_convert_remaining_bytes", "Bytes that the unfinished convert jobs of the cluster have yet to convert.", remaining),
		gauge("ais_jobs_convert_bytes_per_second", "Sum of the average rates of the running convert jobs.", rate),
		gauge("ais_jobs_convert_remaining_seconds", "Estimated time until the last running convert job ends; 0 if unknown.", longest.Seconds()),
	}
}
