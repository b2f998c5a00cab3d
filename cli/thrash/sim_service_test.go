//go:build simulation

package thrash

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// serviceMax is how long requests may fail during a fault within the tolerance.
const serviceMax = 30 * time.Second

// checkContent requires that every key can be read and listed, and that writes succeed.
func (w *world) checkContent() { w.checkServiceSince(time.Now()) }

// checkServiceSince requires all that within serviceMax of some moment.
func (w *world) checkServiceSince(began time.Time) {
	w.checkKeysSince(began)
	if !w.outOfRoom() {
		w.requireSince(began, "writes succeed", func() error {
			err := w.tryWrites()
			if err != nil && strings.Contains(err.Error(), "disks for a write") && w.keptOnOneDisk() {
				return nil
			}
			if err != nil {
				w.refillDisks()
			}
			return err
		})
	}
	w.checkObjectsSince(began)
}

// checkReadsSince leaves out the writes.
func (w *world) checkReadsSince(began time.Time) {
	w.checkKeysSince(began)
	w.checkObjectsSince(began)
}

func (w *world) checkKeysSince(began time.Time) {
	unread := w.names.every()
	w.requireSince(began, "every key can be read", func() error { return w.readKeys(w.probers, unread) })
	w.requireSince(began, "the bucket can be listed", func() error {
		_, err := w.listKeys()
		return err
	})
}

func (w *world) checkObjectsSince(began time.Time) {
	for _, log := range w.objectLogs() {
		w.requireSince(began, "every object in "+log.bucket+" can be read", log.check)
	}
	if w.undoLog != nil {
		w.requireSince(began, "the snapshots can be read", w.undoLog.check)
	}
}

func (w *world) requireSince(began time.Time, what string, condition func() error) {
	left := max(serviceMax-time.Since(began), 0)
	w.await(what, left.Round(time.Second), func() error {
		w.preferReadyNode()
		return condition()
	})
}

// keptOnOneDisk reports whether writes may pause by the operator's own doing, which ok-to-stop was not asked about: one
// target serves, and another or a disk is being retired or replaced, or a disk that has returned is not refilled.
func (w *world) keptOnOneDisk() bool {
	serving := slices.DeleteFunc(w.targets(), func(s *server) bool { return s.leaving || !w.reachable(s) })
	if len(serving) != 1 {
		return false
	}
	retires := slices.ContainsFunc(w.servers, func(s *server) bool { return s.leaving }) ||
		slices.ContainsFunc(serving[0].bays, func(b *bay) bool { return b.drained || b.replaces != "" })
	return retires && serving[0].disksPresent() < 2 || w.held(setting("resilver.enabled")) || w.held(setting("rebalance.bandwidth"))
}

// preferReadyNode moves currentNode to one that says it is ready, if there is one, as a load balancer does. Any other may hold a
// request for 10 s, such as a node that cannot apply the map because all its disks hang.
func (w *world) preferReadyNode() {
	for range w.entrances() {
		if _, err := w.send(&call{method: http.MethodGet, path: "/_readyz"}); err == nil {
			return
		}
		w.tries++
	}
}

// lastingFaults are those that a healthy cluster must serve through, selected by the variant of the step "lasting".
func lastingFaults() []func(*fault) bool {
	return []func(*fault) bool{(*fault).kill, (*fault).cutPower, (*fault).freeze, (*fault).isolate, (*fault).unplug, (*fault).pauseDisk,
		(*fault).startWithSlowRebuild}
}

// serveThrough gives a healthy cluster one fault, and requires service from its onset for as long as it lasts. It takes no
// excuse from ok-to-stop, because the policies promise this.
func (f *fault) serveThrough() bool {
	if f.shape.nodes < 3 || f.shape.policy == "copies=1" || f.shape.pooled || f.shape.filled > 0 {
		return false
	}
	f.recoverAll()
	f.await("the conversions end", recoverMax, f.converted)
	f.awaitHealth()
	outage := f.beside(f.server)
	outage.bay = f.bay
	onset := time.Now()
	if f.server.gone || !lastingFaults()[f.action.variant%len(lastingFaults())](outage) {
		return false
	}
	f.lasting = append(f.lasting, outage)
	f.checkServiceSince(onset)
	f.say("all requests were served %v after the fault began", time.Since(onset))
	f.wait(absenceMin)
	f.checkContent()
	f.endFaults()
	return true
}
