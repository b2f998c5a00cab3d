package node

import (
	"github.com/ais/ais/control"
	"github.com/ais/ais/front"
)

// frontConfig takes the limits of the public port from the configuration.
func frontConfig(c *control.Config) front.Config {
	f := front.Default()
	f.Domains = append(domains(c, control.S3Domain), domains(c, control.S3WebsiteDomain)...)
	f.Connections = int(c.Get(control.LimitsConnections).Int())
	f.Requests = int(c.Get(control.LimitsRequests).Int())
	f.HeaderBytes = int(c.Get(control.LimitsHeaderSize).Size())
	f.HeaderTimeout = c.Get(control.LimitsHeaderTimeout).Duration()
	f.IdleTimeout = c.Get(control.LimitsIdleTimeout).Duration()
	f.BodyTimeout = c.Get(control.LimitsBodyTimeout).Duration()
	f.WriteTimeout = c.Get(control.LimitsWriteTimeout).Duration()
	f.DrainTimeout = c.Get(control.LimitsDrainTimeout).Duration()
	return f
}
