package integration

import (
	"fmt"
	"testing"

	api "github.com/ais/ais/api/client"
)

// BenchmarkMovedSlot compares how long gateways hold requests while a node enters maintenance, returns and joins, with
// the last release or another baseProgram. The sum grows with the square of a pause, so a loss of 40 % doubles it.
func BenchmarkMovedSlot(b *testing.B) {
	const ratioMax, noiseSeconds = 2, 0.1
	builds := [...]struct{ name, bin string }{{"the release", baseProgram(b, previousRelease(b))}, {"this build", realProgram}}
	var seconds [len(builds)]float64
	rounds := 0
	for ; b.Loop(); rounds++ {
		for _, i := range []int{rounds % 2, 1 - rounds%2} {
			seconds[i] += secondsHeld(b, builds[i].name, builds[i].bin)
		}
	}
	released, ours := seconds[0]/float64(rounds), seconds[1]/float64(rounds)
	b.ReportMetric(released, "base-held-s")
	b.ReportMetric(ours, "held-s")
	if most := ratioMax*released + noiseSeconds; ours > most {
		b.Errorf("requests were held for %.2f s in all, and %.2f s in the release; want at most %.2f s", ours, released, most)
	}
}

// secondsHeld makes the three changes under load, and returns the sum of all waits.
func secondsHeld(b *testing.B, build, bin string) (seconds float64) {
	const objects = 4000
	c := startMoveCluster(b, bin, objects)
	defer c.end()
	gateways := c.nodes[:2:2]
	clients := []*raw{newRaw(gateways[0]), newRaw(gateways[1])}
	steadyLoad(b, clients, objects, c.calm) // opens the connections
	measure := func(name string, change func()) {
		before := readHolds(gateways)
		steadyLoad(b, clients, objects, func() {
			change()
			c.calm()
		})
		holds := readHolds(gateways).since(before)
		b.Logf("%s, %s: %s", build, name, holds)
		seconds += holds.seconds
	}
	order := func(what api.NodeVerb) func() {
		return func() { importOK(b, verb(b.Context(), c.nodes[0], c.id(c.nodes[2]), what)) }
	}
	measure("maintenance", order(api.Maintain))
	measure("return", order(api.Activate))
	c.awaitSettled(hangMax)
	measure("join", c.rebalance)
	return seconds
}

// heldRequests sums up ais_gateway_hold_seconds.
type heldRequests struct{ count, inTime, seconds float64 }

func readHolds(nodes []*node) heldRequests {
	return heldRequests{
		count:   sumSeries(nodes, "ais_gateway_hold_seconds_count"),
		inTime:  sumSeries(nodes, "ais_gateway_hold_seconds_bucket", `le="0.02"`),
		seconds: sumSeries(nodes, "ais_gateway_hold_seconds_sum"),
	}
}

func (h heldRequests) since(before heldRequests) heldRequests {
	return heldRequests{h.count - before.count, h.inTime - before.inTime, h.seconds - before.seconds}
}

func (h heldRequests) String() string {
	return fmt.Sprintf("%.0f requests were held, for %.1f ms on average, and %.0f for more than 20 ms", h.count, 1000*h.seconds/max(h.count, 1), h.count-h.inTime)
}
