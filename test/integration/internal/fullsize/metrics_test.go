package fullsize

import (
	"strconv"
	"strings"
	"testing"
)

// metrics has the sum of all series of each metric.
type metrics map[string]float64

// metrics scrapes some nodes.
func (c *cluster) metrics(t testing.TB, nodes ...*node) metrics {
	all := metrics{}
	for _, n := range nodes {
		text, err := c.fetch(n.admin("/metrics"))
		must(t, err)
		for line := range strings.Lines(text) {
			if strings.HasPrefix(line, "#") {
				continue
			}
			space := strings.LastIndexByte(line, ' ')
			name, _, _ := strings.Cut(line[:space], "{")
			value, err := strconv.ParseFloat(strings.TrimSpace(line[space:]), 64)
			must(t, err)
			all[name] += value
		}
	}
	return all
}

// get fails for a metric that no node has, which would otherwise pass every limit.
func (m metrics) get(t testing.TB, name string) float64 {
	t.Helper()
	value, ok := m[name]
	if !ok {
		t.Fatal("no node has the metric", name)
	}
	return value
}

func (m metrics) since(t testing.TB, before metrics, name string) float64 {
	t.Helper()
	return m.get(t, name) - before.get(t, name)
}
