//go:build simulation

package thrash

import (
	"fmt"
	"slices"
)

// promise says that the cluster must be able to produce one of some values of a key.
type promise struct {
	name   string
	values []ID
}

func (p promise) String() string { return fmt.Sprintf("the acknowledged %v of %s", p.values, p.name) }

// keptBy reports whether a record has one of the values.
func (p promise) keptBy(r *storedRecord) bool { return slices.Contains(p.values, r.value) }

// listedOn reports whether a disk has an entry for one of the values.
func (p promise) listedOn(d *diskImage) bool { return slices.ContainsFunc(d.entries[p.name], p.keptBy) }

// readableFrom reports whether some disks have an entry for one of the values, and its bytes.
func (p promise) readableFrom(disks diskImages) bool {
	for _, d := range disks {
		for _, r := range d.entries[p.name] {
			if p.keptBy(r) && disks.hasBytes(r) {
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
					text += fmt.Sprintf("; %v %s a record in %s (readable: %t)", d, state, r.in, disks.hasBytes(r))
				}
			}
		}
	}
	return text
}

// promises returns what follows from the replies that clients had got by some time.
func (w *world) promises(by int64) (all []promise) {
	if w.emptying.Load() {
		return nil
	}
	for _, h := range w.names.every() {
		_, _, ops := h.snapshot()
		if values := possibleValues(ops, by); len(values) > 0 {
			all = append(all, promise{h.name, values})
		}
	}
	for _, log := range w.objectLogs() {
		all = append(all, log.promises(by)...)
	}
	return all
}

// possibleValues returns the values that no change has certainly replaced by some time. It returns none if the key may
// not exist.
func possibleValues(ops []*Op, by int64) (values []ID) {
	lastCall := int64(-1) // of an acknowledged change
	for _, o := range ops {
		if o.Kind != Read && o.Outcome == Done && o.Return <= by {
			lastCall = max(lastCall, o.Call)
		}
	}
	if lastCall < 0 {
		return nil
	}
	for _, o := range ops {
		mayHaveEffect := o.Outcome == Done || o.Outcome == Unknown
		switch {
		case !mayHaveEffect || o.Return < lastCall:
		case o.Kind == Remove:
			return nil
		case o.Kind == Write:
			values = append(values, o.Value)
		}
	}
	return values
}
