package integration

import (
	"fmt"
	"testing"

	api "github.com/ais/ais/api/client"
)

// BenchmarkMovedSlot fails if a gateway holds a request for more than 20 ms while a node enters maintenance, returns or joins.
func BenchmarkMovedSlot(b *testing.B) {
	const objects = 4000
	for b.Loop() {
		c := startMoveCluster(b, program, objects)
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
			b.Logf("%s: %s", name, holds)
			if holds.inTime < holds.count {
				b.Errorf("%s: want no request held for more than 20 ms", name)
			}
		}
		order := func(what api.NodeVerb) func() {
			return func() { importOK(b, verb(b.Context(), c.nodes[0], c.id(c.nodes[2]), what)) }
		}
		measure("maintenance", order(api.Maintain))
		measure("return", order(api.Activate))
		c.awaitSettled(hangMax)
		measure("join", c.rebalance)
		c.end()
	}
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
