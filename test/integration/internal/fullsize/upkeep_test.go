package fullsize

import (
	"syscall"
	"testing"
	"time"
)

// The limits on the ratio between two sizes that are ten times apart.
const (
	steady  = 1.3 // for what a node does all the time
	onEvent = 2   // for starts and for ok-to-stop
)

// measureHeap returns the mean heap of a node outside the caches, in bytes.
func (c *cluster) measureHeap(t testing.TB, figures *column) float64 {
	live := c.meanHeap(t)
	figures.add(row{name: "heap of a node outside the caches, MiB", limit: steady}, live.rest/mib)
	figures.add(row{name: "its caches and memtables, MiB"}, live.caches/mib)
	return live.rest
}

func (c *cluster) idle(t testing.TB) cost {
	return c.measure(t, func() { <-time.After(*idleTime) })
}

func (c *cluster) addIdleCPU(figures *column, idle cost) {
	figures.add(row{name: "idle CPU of a node, % of a core", limit: steady}, 100*idle.cores()/float64(len(c.nodes)))
}

// measureProbes asks for health and readiness. It ends early where that is slow.
func (c *cluster) measureProbes(t testing.TB, figures *column) {
	for _, path := range []string{"/healthz", "/readyz"} {
		calls := 0
		spent := c.measure(t, func() {
			for began := time.Now(); calls < 2000 && time.Since(began) < time.Second; calls++ {
				_, err := c.fetch(c.nodes[calls%len(c.nodes)].admin(path))
				must(t, err)
			}
		})
		figures.add(row{name: path + ", CPU ms", limit: steady, floor: 0.25}, spent.millisEach(float64(calls)))
	}
}

// measureSurveys sends the requests that concern all nodes. The idle times in between outlast any cached answer.
func (c *cluster) measureSurveys(t testing.TB, figures *column) {
	throughEachNode := func(name string, limit float64, ask func(*node) error) {
		calls := 0.0
		spent := c.measure(t, func() {
			for _, n := range c.nodes {
				c.await(t, name, func() error {
					calls++
					return ask(n)
				})
			}
		})
		figures.add(row{name: name + ", CPU ms", limit: limit}, spent.millisEach(calls))
		figures.add(row{name: name + ", KiB between nodes"}, float64(spent.traffic)/kib/calls)
	}
	idle := c.idle(t)
	throughEachNode("a scrape", steady, func(n *node) error {
		_, err := c.fetch(n.admin("/metrics"))
		return err
	})
	idle = idle.plus(c.idle(t))
	throughEachNode("the status", steady, func(n *node) error { return c.status(t, n) })
	throughEachNode("ok-to-stop", onEvent, func(n *node) error { return c.okToStop(t, n) })
	c.addIdleCPU(figures, idle)
	figures.add(row{name: "idle traffic of the cluster, KiB/s", limit: steady}, float64(idle.traffic)/kib/idle.elapsed.Seconds())
}

// measureStart starts the last node, which a signal has ended.
func (c *cluster) measureStart(t testing.TB, figures *column, after syscall.Signal) {
	name := "a start until it serves"
	if after == syscall.SIGKILL {
		name = "a start after kill -9"
	}
	began := time.Now()
	c.start(t, c.last())
	figures.add(row{name: name + ", s", limit: onEvent, floor: 1}, time.Since(began).Seconds())
	figures.add(row{name: name + ", CPU s of the node", limit: onEvent}, c.last().cpu(t).Seconds())
}

// addFiles describes the last node.
func (c *cluster) addFiles(t testing.TB, figures *column) {
	indexBytes := int64(0)
	for _, size := range c.last().indexTables() {
		indexBytes += size
	}
	figures.add(row{name: "files of a node"}, float64(c.last().files(t, ".")))
	figures.add(row{name: "index of a node, MiB"}, float64(indexBytes)/mib)
}
