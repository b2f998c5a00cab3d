package node

import (
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/resources"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/proxy/admission"
	"github.com/ais/ais/target/peers"
)

// shares returns how the node's memory budget is divided.
func (n *node) shares() resources.Shares { return resources.Divide(resources.NodeMemory(n.cfg.Memory)) }

// limits returns the open-file limit of the process and the memory budget.
func (n *node) limits() resources.Limits {
	l := resources.Process()
	l.MemoryBytes = n.shares().Total
	return l
}

// openAdmission returns the memory check for client requests.
func (n *node) openAdmission() *resources.Admission {
	total, a := n.shares().Total, resources.NewAdmission()
	warnOfLittleMemory(n.log, n.cfg.Memory, total, resources.Memory())
	n.metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "ais_memory_budget_bytes",
			Help: "Memory budget of the node. Compare it with process_resident_memory_bytes."}, func() float64 { return float64(total) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_memory_refused_requests_total",
			Help: "Client requests that got 503 because the memory in use was near the budget."}, func() float64 { return float64(a.Refused()) }))
	return a
}

// warnOfLittleMemory compares the budget with the configured one, and with what the process can get.
func warnOfLittleMemory(log *slog.Logger, configured, total, available int64) {
	switch {
	case available < total:
		log.Warn("the memory limit is below the minimum of a node, so the kernel may kill it under load", "limit_bytes", available,
			"minimum_bytes", resources.MemoryMin, "hint", "raise the limit of the container or service")
	case total < configured:
		log.Warn("memory budget lowered to what the machine or the cgroup has", "configured", configured, "effective", total)
	}
}

// openStoreMemory returns the memory that the stores of all mountpaths share.
func (n *node) openStoreMemory() *volume.Memory {
	shares, mountpaths := n.shares(), len(n.dir.Disks.Paths())
	if needed := resources.Needed(mountpaths); shares.Total < needed {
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

// courierConfig fits the replication streams to the cores and the budget.
func (n *node) courierConfig() peers.Config {
	c, stream := peers.Default(), n.shares().Stream
	c.Streams = n.shares().Streams(n.machine.Cores, len(n.state.View().Map().Targets())-1, c.PendingBytes)
	c.PendingBytes, c.TakenBytes = int(min(int64(c.PendingBytes), stream)), int(min(int64(c.TakenBytes), 2*stream))
	return c
}

// networkBudget returns what the limits of the process leave for the network.
func (n *node) networkBudget() resources.Network {
	return n.limits().Network(int(n.configured().Get(control.LimitsHeaderSize).Size()))
}

// passedHeader is how much longer the header of a request may get on its way from one node to another.
const passedHeader = 4 << 10

// transportConfig returns the limits of the cluster port and of the connections to other nodes.
func (n *node) transportConfig() transport.Config {
	c, b, t := n.configured(), n.networkBudget(), transport.Default()
	t.HeaderBytes = max(t.HeaderBytes, int(c.Get(control.LimitsHeaderSize).Size())) + passedHeader
	t.ClientPause = c.Get(control.LimitsBodyTimeout).Duration()
	t.Connections, t.PeerConnections, t.Outgoing = b.Peers, b.Peers, b.Peers
	t.Handshakes = min(t.Handshakes, b.Peers/4)
	t.Pool = min(t.Pool, b.Peers/8)
	t.Passing, t.PassedPool = b.Forwarded, b.Forwarded
	return t
}

// frontConfig takes the limits of the public port from the configuration.
func (n *node) frontConfig() httpserver.Config {
	c, f := n.configured(), httpserver.Default()
	f.TrustedProxies = admission.TrustedProxies(n.state, n.log)
	f.CurrentDomains = n.bucketDomains
	b, ample := n.networkBudget(), resources.Process().Network(int(c.Get(control.LimitsHeaderSize).Size()))
	f.Connections = n.capped(control.LimitsConnections, b.Clients, ample.Clients)
	f.Requests = n.capped(control.LimitsRequests, b.Requests, ample.Requests)
	f.HeaderBytes = int(c.Get(control.LimitsHeaderSize).Size())
	f.HeaderTimeout = c.Get(control.LimitsHeaderTimeout).Duration()
	f.IdleTimeout = c.Get(control.LimitsIdleTimeout).Duration()
	f.BodyTimeout = c.Get(control.LimitsBodyTimeout).Duration()
	f.WriteTimeout = c.Get(control.LimitsWriteTimeout).Duration()
	f.DrainTimeout = c.Get(control.LimitsDrainTimeout).Duration()
	return f
}

// capped returns the value of a setting, or most if the node cannot afford more. ample is most without a memory budget.
func (n *node) capped(key control.Name, most, ample int) int {
	value := int(n.configured().Get(key).Int())
	if value > most {
		limits, log := n.limits(), n.log.Warn
		if value <= ample || !n.configured().IsSet(key) { // a budget is meant to lower it, and a default to adapt
			log = n.log.Info
		}
		log("setting lowered to fit the open-file and memory limits", "key", key, "configured", value, "effective", most,
			"open_files", limits.Files, "memory_bytes", limits.MemoryBytes)
	}
	return min(value, most)
}
