package node

import (
	"slices"

	"github.com/ais/ais/control"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/program/budget"
	"github.com/ais/ais/internal/request/frontend"
)

// frontConfig takes the limits of the public port from the configuration.
func (n *node) frontConfig() front.Config {
	c, f := n.configured(), front.Default()
	f.TrustedProxies = frontend.TrustedProxies(n.state, n.log)
	f.CurrentDomains = n.bucketDomains
	b, ample := n.networkBudget(), budget.Process().Network(int(c.Get(control.LimitsHeaderSize).Size()))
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

// bucketDomains returns the names under which buckets and their websites have hosts of their own.
func (n *node) bucketDomains() []string { return slices.Concat(n.doors.Domains(), n.doors.Sites()) }

// capped returns the value of a setting, or most if the node cannot afford more. ample is most without a memory budget.
func (n *node) capped(key control.Name, most, ample int) int {
	value := int(n.configured().Get(key).Int())
	if value > most {
		limits, log := n.limits(), n.log.Warn
		if value <= ample { // only the budget is in the way, as it is meant to be
			log = n.log.Info
		}
		log("setting lowered to fit the open-file and memory limits", "key", key, "configured", value, "effective", most,
			"open_files", limits.Files, "memory_bytes", limits.MemoryBytes)
	}
	return min(value, most)
}
