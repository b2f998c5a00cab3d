package node

// The compatibility tests add this file to package node with go build -overlay.
// It must compile in the previous release and in the working tree.

import "github.com/prometheus/client_golang/prometheus"

// compatCollector exports the descriptor of every registered metric. An ordinary scrape omits
// metrics that have no samples yet, such as error counters.
type compatCollector struct{ registry *prometheus.Registry }

func compatRegistry() *prometheus.Registry {
	r := prometheus.NewRegistry()
	r.MustRegister(compatCollector{r})
	return r
}

func (compatCollector) Describe(chan<- *prometheus.Desc) {}

func (c compatCollector) Collect(out chan<- prometheus.Metric) {
	registered := make(chan *prometheus.Desc)
	go func() {
		c.registry.Describe(registered)
		close(registered)
	}()
	desc := prometheus.NewDesc("compat_registered", "A registered metric.", []string{"desc"}, nil)
	for d := range registered {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, 1, d.String())
	}
}
