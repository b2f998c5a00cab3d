//go:build simulation

package thrash

import (
	"fmt"
	"net/http"
	"time"

	"github.com/ais/ais/test/simulated"
)

const (
	roundTrip     = 40 * time.Millisecond // much longer than all other delays of a request
	roundTripsMax = 3                     // between nodes: to the home, then the extent and the record to the replicas
	crossingsMax  = 1.4                   // bytes between nodes for each byte, with two copies on three nodes
	countedSize   = 256 << 10
)

// countRoundTrips checks how often a PUT of 256 KiB waits for another node, and how often its bytes cross between
// nodes. It needs a healthy cluster.
func (f *fault) countRoundTrips() bool {
	f.awaitHealth()
	defer f.pauseClients()()
	f.setAllLinks(simulated.Link{Delay: roundTrip / 2})
	defer f.setAllLinks(simulated.Link{})
	h := f.names.holdPlace(hotKeys)
	defer h.release()
	for _, s := range f.servers {
		// The first requests also open connections.
		f.await(fmt.Sprintf("a PUT through %s takes at most %d round trips", s.name(), roundTripsMax), 10*time.Second, func() error {
			return f.checkRoundTrips(s, h)
		})
	}
	f.await(fmt.Sprintf("the bytes of a PUT cross at most %v times", crossingsMax), 10*time.Second, func() error {
		return f.checkCrossings(h)
	})
	return true
}

// checkCrossings writes one key through each node.
func (w *world) checkCrossings(h *History) error {
	before := w.bytesBetweenNodes()
	for _, s := range w.servers {
		if err := w.checkRoundTrips(s, h); err != nil {
			return err
		}
	}
	crossings := float64(w.bytesBetweenNodes()-before) / float64(len(w.servers)*countedSize)
	w.say("the bytes of a PUT crossed %.2f times", crossings)
	if crossings > crossingsMax {
		return fmt.Errorf("they crossed %.2f times", crossings)
	}
	return nil
}

func (w *world) bytesBetweenNodes() (n int64) {
	for _, from := range w.servers {
		for _, to := range w.servers {
			if from != to {
				n += w.network.Carried(from.machine.IP(), to.machine.IP())
			}
		}
	}
	return n
}

func (w *world) checkRoundTrips(through *server, h *History) error {
	prober := w.probers[0]
	v := prober.newValue(h, countedSize)
	put := &call{method: http.MethodPut, path: prober.path(h.name), body: v.Bytes(), header: map[string]string{"X-Amz-Meta-" + metaName: v.String()}}
	began := time.Now()
	outcome, _ := prober.attemptAt(w.ctx, through.index, h, put, &Op{Kind: Write, Value: v.ID, How: "PUT"})
	if outcome != Done {
		return fmt.Errorf("it failed: %s", prober.why)
	}
	trips := int(time.Since(began) / roundTrip)
	w.say("a PUT through %s took %d round trips", through.name(), trips)
	if trips > roundTripsMax {
		return fmt.Errorf("it took %d", trips)
	}
	return nil
}

func (w *world) setAllLinks(l simulated.Link) {
	for _, from := range w.servers {
		for _, to := range w.servers {
			if from != to {
				w.network.SetLink(from.machine.IP(), to.machine.IP(), l)
			}
		}
	}
}
