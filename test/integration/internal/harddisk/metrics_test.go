package harddisk

import (
	"strconv"
	"strings"
	"testing"
)

type series struct {
	node         *node
	name, labels string
}

type metrics map[series]int64

// metrics reads the metrics of all nodes that have started.
func (c *cluster) metrics(t testing.TB) metrics {
	all := metrics{}
	for _, n := range c.nodes {
		if n.process == nil {
			continue
		}
		text, err := c.fetch(adminURL(n) + "/metrics")
		must(t, err)
		for line := range strings.Lines(text) {
			if !strings.HasPrefix(line, "ais_") {
				continue
			}
			space := strings.LastIndexByte(line, ' ')
			name, labels, _ := strings.Cut(line[:space], "{")
			value, err := strconv.ParseFloat(strings.TrimSpace(line[space:]), 64)
			must(t, err)
			all[series{n, name, labels}] = int64(value)
		}
	}
	return all
}

func (m metrics) sum(name string) int64 { return m.growth(name, nil) }

// growth adds up the increases in the series of a metric. It ignores those that have fallen.
func (m metrics) growth(name string, earlier metrics) (total int64) {
	for s, value := range m {
		if s.name == name {
			total += max(0, value-earlier[s])
		}
	}
	return total
}

// restoredSince returns the bytes of the live records that disks have gained, and of the shards moved or rebuilt.
func (m metrics) restoredSince(earlier metrics) int64 {
	return m.growth("ais_store_live_bytes", earlier) + m.growth("ais_coded_moved_bytes_total", earlier)
}
