//go:build simulation

package thrash

import (
	"fmt"
	"net/http"
	"time"

	"github.com/ais/ais/internal/testing/simulated"
)

const (
	roundTrip     = 40 * time.Millisecond // much longer than all other delays of a request
	roundTripsMax = 3                     // between nodes: to the home, then the extent and the record to the replicas
)

// countRoundTrips checks how often a PUT of 256 KiB waits for another node. It needs a healthy cluster.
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
	return true
}

func (w *world) checkRoundTrips(through *server, h *History) error {
	prober := w.probers[0]
	v := prober.newValue(h, 256<<10)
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
