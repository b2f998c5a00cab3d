package observe

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// Figure is one metric that is taken from a T. It is a counter if its name ends in "_total", and otherwise a gauge.
type Figure[T any] struct {
	Name, Help string
	Value      func(T) float64
}

// Table exports figures as they are when Prometheus asks.
type Table[T any] struct {
	Prefix  string // of the figures' names
	Labels  []string
	Figures []Figure[T]
	// Rows calls emit once for each set of label values.
	Rows func(emit func(row T, labels ...string))
}

// Series returns a table of one metric, whose rows are its values.
func Series(name, help string, labels []string, rows func(emit func(float64, ...string))) Table[float64] {
	return Table[float64]{Labels: labels, Rows: rows, Figures: []Figure[float64]{{name, help, func(v float64) float64 { return v }}}}
}

// Truth returns 1 for true and 0 for false.
func Truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// Describe implements prometheus.Collector.
func (t Table[T]) Describe(ch chan<- *prometheus.Desc) {
	for _, f := range t.Figures {
		ch <- prometheus.NewDesc(t.Prefix+f.Name, f.Help, t.Labels, nil)
	}
}

// Collect implements prometheus.Collector.
func (t Table[T]) Collect(ch chan<- prometheus.Metric) {
	t.Rows(func(row T, labels ...string) {
		for _, f := range t.Figures {
			kind := prometheus.GaugeValue
			if strings.HasSuffix(t.Prefix+f.Name, "_total") {
				kind = prometheus.CounterValue
			}
			ch <- prometheus.MustNewConstMetric(prometheus.NewDesc(t.Prefix+f.Name, f.Help, t.Labels, nil), kind, f.Value(row), labels...)
		}
	})
}
