package node

import (
	"slices"

	"github.com/ais/ais/control"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/budget"
	"github.com/ais/ais/internal/frontend"
)

// frontConfig takes the limits of the public port from the configuration.
func (n *node) frontConfig() front.Config {
	c, f := n.configured(), front.Default()
	f.TrustedProxies = frontend.TrustedProxies(n.state, n.log)
	f.CurrentDomains = n.bucketDomains
	b := n.networkBudget()
	f.Connections = n.capped(control.LimitsConnections, b.Clients)
	f.Requests = n.capped(control.LimitsRequests, b.Requests)
	f.HeaderBytes = int(c.Get(control.LimitsHeaderSize).Size())
	f.HeaderTimeout = c.Get(control.LimitsHeaderTimeout).Duration()
	f.IdleTimeout = c.Get(control.LimitsIdleTimeout).Duration()
	f.BodyTimeout = c.Get(control.LimitsBodyTimeout).Duration()
	f.WriteTimeout = c.Get(control.LimitsWriteTimeout).Duration()
	f.DrainTimeout = c.Get(control.LimitsDrainTimeout).Duration()
	return f
}

// bucketDomains returns the names under which buckets and their websites have hosts of their own.
func (n *node) bucketDomains() []string { return slices.Concat(n.doors.Domains(), n.doors.Sites()) }

// capped returns the value of a setting, or most if the process cannot afford more.
func (n *node) capped(key control.Name, most int) int {
	value := int(n.configured().Get(key).Int())
	if value > most {
		limits := budget.Process()
		n.log.Warn("setting lowered to fit the open-file and memory limits", "key", key, "configured", value, "effective", most,
			"open_files", limits.Files, "memory_bytes", limits.MemoryBytes)
	}
	return min(value, most)
}
