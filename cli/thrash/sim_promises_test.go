//go:build simulation

package thrash

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
)

// promise says that the cluster must be able to produce one of some values of a key.
type promise struct {
	name   string
	values []ID

	optional bool // the key may have been deleted instead
	replaced []ID // values that it must never have again
}

func (p promise) String() string { return fmt.Sprintf("the acknowledged %v of %s", p.values, p.name) }

// keptBy reports whether a record has one of the values.
func (p promise) keptBy(r *storedRecord) bool { return slices.Contains(p.values, r.value) }

// listedOn reports whether a disk has an entry for one of the values.
func (p promise) listedOn(d *diskImage) bool { return slices.ContainsFunc(d.entries[p.name], p.keptBy) }

// readableFrom reports whether some disks have an entry for one of the values, and its bytes.
func (p promise) readableFrom(disks diskImages) bool { return p.storedIn(disks, disks.canRead) }

func (p promise) storedIn(disks diskImages, good func(ais.VolumeID) bool) bool {
	for _, d := range disks {
		for _, r := range d.entries[p.name] {
			if p.keptBy(r) && disks.hasBytes(r, good) {
				return true
			}
		}
	}
	return false
}

// traces describes the records of the values, for a failure report.
func (p promise) traces(disks diskImages) (text string) {
	for _, d := range disks {
		for state, records := range map[string][]*storedRecord{"has": d.entries[p.name], "has dropped": d.dropped[p.name]} {
			for _, r := range records {
				if p.keptBy(r) {
					text += fmt.Sprintf("; %v %s a record in %s (readable: %t)", d, state, r.in, disks.hasBytes(r, disks.canRead))
				}
			}
		}
	}
	return text
}

// promises is allPromises for the keys that must exist.
func (w *world) promises(by int64) []promise {
	return slices.DeleteFunc(w.allPromises(by), func(p promise) bool { return p.optional })
}

// allPromises returns what follows from the replies that clients had got by some time.
func (w *world) allPromises(by int64) (all []promise) {
	if w.emptying.Load() {
		return nil
	}
	for _, h := range w.names.every() {
		if w.isExcused(h.name) {
			continue
		}
		_, _, ops := h.snapshot()
		all = append(all, promiseOf(h.name, ops, by))
	}
	for _, log := range w.objectLogs() {
		all = append(all, log.promises(by)...)
	}
	if w.undoLog != nil {
		all = append(all, w.undoLog.promises(by)...)
	}
	return all
}

// promiseOf divides the values of a key into those that a change has certainly replaced by some time, and the others.
// It changes ops.
func promiseOf(name string, ops []*Op, by int64) promise {
	seen := settledReturns(ops)
	for _, o := range ops {
		if at, ok := seen[o.Value]; ok && o.Kind == Write && o.Outcome == Unknown { // a read has acknowledged it
			o.Outcome = Done
			o.Return = at
		}
	}
	lastCall := int64(-1) // of an acknowledged change
	for _, o := range ops {
		if o.Kind != Read && o.Outcome == Done && o.Return <= by {
			lastCall = max(lastCall, o.Call)
		}
	}
	p := promise{name: name, optional: lastCall < 0}
	for _, o := range ops {
		mayHaveEffect := o.Outcome == Done || o.Outcome == Unknown
		switch {
		case !mayHaveEffect || o.Kind == Read:
		case o.Kind == Remove:
			p.optional = p.optional || o.Return >= lastCall
		case o.Return < lastCall:
			p.replaced = append(p.replaced, o.Value)
		default:
			p.values = append(p.values, o.Value)
		}
	}
	return p
}
