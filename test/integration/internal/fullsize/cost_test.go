package fullsize

import (
	"os"
	"testing"
	"time"
)

// cost is what all nodes of a cluster spent during some work, their upkeep included.
type cost struct {
	elapsed time.Duration
	cpu     time.Duration
	traffic int64 // bytes between the nodes
}

func (c cost) cores() float64 { return c.cpu.Seconds() / c.elapsed.Seconds() }

func (c cost) millisEach(count float64) float64 { return 1000 * c.cpu.Seconds() / count }

func (c cost) plus(more cost) cost {
	return cost{elapsed: c.elapsed + more.elapsed, cpu: c.cpu + more.cpu, traffic: c.traffic + more.traffic}
}

// measure runs work, which may start nodes but must not stop any.
func (c *cluster) measure(t testing.TB, work func()) cost {
	trafficBefore := c.traffic(t)
	cpuBefore := map[*os.Process]time.Duration{}
	for _, n := range c.nodes {
		if n.running() {
			cpuBefore[n.process] = n.cpu(t)
		}
	}
	began := time.Now()
	work()
	spent := cost{elapsed: time.Since(began)}
	for _, n := range c.nodes {
		spent.cpu += n.cpu(t) - cpuBefore[n.process]
	}
	for connection, bytes := range c.traffic(t) {
		spent.traffic += bytes - trafficBefore[connection]
	}
	return spent
}
