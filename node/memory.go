package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/courier"
	"github.com/ais/ais/internal/program/budget"
	"github.com/ais/ais/volume"
)

// shares returns how the node's memory budget is divided.
func (n *node) shares() budget.Shares { return budget.Divide(budget.NodeMemory(n.cfg.Memory)) }

// limits returns the open-file limit of the process and the memory budget.
func (n *node) limits() budget.Limits {
	l := budget.Process()
	l.MemoryBytes = n.shares().Total
	return l
}

// openAdmission returns the memory check for client requests.
func (n *node) openAdmission() *budget.Admission {
	total, a := n.shares().Total, budget.NewAdmission()
	if total < n.cfg.Memory {
		n.log.Warn("memory budget lowered to what the machine or the cgroup has", "configured", n.cfg.Memory, "effective", total)
	}
	n.metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "ais_memory_budget_bytes",
			Help: "Memory budget of the node. Compare it with process_resident_memory_bytes."}, func() float64 { return float64(total) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_memory_refused_requests_total",
			Help: "Client requests that got 503 because the memory in use was near the budget."}, func() float64 { return float64(a.Refused()) }))
	return a
}

// openStoreMemory returns the memory that the stores of all mountpaths share.
func (n *node) openStoreMemory() *volume.Memory {
	shares, mountpaths := n.shares(), len(n.disks.Paths())
	if needed := budget.Needed(mountpaths); shares.Total < needed {
		n.log.Warn("the memory budget is too small for this many mountpaths and may be exceeded", "memory_bytes", shares.Total,
			"mountpaths", mountpaths, "needed_bytes", needed)
	}
	m := volume.NewMemory(shares.Index, shares.Uploads)
	n.closers = append(n.closers, m.Close)
	return m
}

func indexCacheMetrics(m *volume.Memory) []prometheus.Collector {
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "ais_memory_index_cache_bytes",
			Help: "Index blocks in the cache that all disks share."}, func() float64 { return float64(m.CacheStats().Bytes) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_memory_index_cache_hits_total",
			Help: "Index blocks that were found in the cache."}, func() float64 { return float64(m.CacheStats().Hits) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_memory_index_cache_misses_total",
			Help: "Index blocks that had to be read from a file."}, func() float64 { return float64(m.CacheStats().Misses) }),
	}
}

// courierConfig fits the replication streams to the budget.
func (n *node) courierConfig() courier.Config {
	c, stream := courier.Default(), n.shares().Stream
	c.PendingBytes, c.TakenBytes = int(min(int64(c.PendingBytes), stream)), int(min(int64(c.TakenBytes), 2*stream))
	return c
}
