//go:build simulation

package thrash

import (
	"maps"
	"slices"
	"testing"
	"time"
)

// A node can copy the loss of another: it backfills from a disk that lacks a write, or drops its replica of a write whose
// other copy has just been destroyed. So a loss also exempts the other nodes, but only for the writes that the harmed one had.
//
// Those include the writes that it takes until the cluster has recovered, because it may append them to a damaged volume.
// All its disks count, because a restored one may pass for in sync with the writes that went to another.

// exemptions has the servers that one kind of fault has hit, and until when that counts. The key nil stands for all.
type exemptions map[*server]time.Time

// until returns the zero time for a server that was never hit.
func (x exemptions) until(s *server) time.Time {
	if x[nil].After(x[s]) {
		return x[nil]
	}
	return x[s]
}

func (x exemptions) spares(s *server) bool { return time.Now().After(x.until(s)) }

// hit returns the servers for which the fault still counts.
func (x exemptions) hit() []*server {
	return slices.DeleteFunc(slices.Collect(maps.Keys(x)), x.spares)
}

func (x exemptions) endBy(end time.Time) {
	for s, until := range x {
		if until.After(end) {
			x[s] = end
		}
	}
}

// holdings has the values of which a server has had a record, by name. A tombstone has the zero ID.
type holdings map[string][]ID

func (h holdings) add(r *storedRecord) {
	if r.isEntry() && !slices.Contains(h[r.name], r.value) {
		h[r.name] = append(h[r.name], r.value)
	}
}

// endanger reports whether the loss of these records can break a promise. A key that may be deleted depends on any of its
// records, because a lost floor brings back an old value.
func (h holdings) endanger(p promise) bool {
	return slices.ContainsFunc(h[p.name], func(value ID) bool { return p.optional || slices.Contains(p.values, value) })
}

// noteHoldings adds what the disks of a server had at the last refresh, valid or not.
func (c *diskChecker) noteHoldings(s *server) {
	if c.held[s] == nil {
		c.held[s] = holdings{}
	}
	for _, reader := range c.readers {
		if reader.server == s {
			reader.each(c.held[s].add)
		}
	}
}

// beyondLosses removes the promises that the losses of some servers can have broken on any node.
func (c *diskChecker) beyondLosses(losers exemptions, promises []promise) []promise {
	for _, s := range losers.hit() {
		c.refresh()
		c.noteHoldings(s)
		promises = slices.DeleteFunc(slices.Clone(promises), c.held[s].endanger)
	}
	return promises
}

func TestSimulationExemptsOnlyTheWritesOfAHarmedNode(t *testing.T) {
	harmed, recovered := &server{}, &server{}
	old, acknowledged := ID{Writer: 1, Sequence: 1}, ID{Writer: 1, Sequence: 2}
	c := newDiskChecker(nil)
	c.harmed[harmed] = untilRecovery()
	c.harmed[recovered] = time.Now().Add(-time.Hour)
	c.held[harmed] = holdings{"had": {old, acknowledged}, "overwritten elsewhere": {old}, "deleted": {old}}
	c.held[recovered] = holdings{"lost earlier": {acknowledged}}

	var promises []promise
	for _, name := range []string{"had", "overwritten elsewhere", "never had", "lost earlier"} {
		promises = append(promises, promise{name: name, values: []ID{acknowledged}, replaced: []ID{old}})
	}
	for _, name := range []string{"deleted", "deleted elsewhere"} {
		promises = append(promises, promise{name: name, optional: true, replaced: []ID{old}})
	}
	var checked []string
	for _, p := range c.beyondLosses(c.harmed, promises) {
		checked = append(checked, p.name)
	}
	if want := []string{"overwritten elsewhere", "never had", "lost earlier", "deleted elsewhere"}; !slices.Equal(checked, want) {
		t.Errorf("checked are %q, want %q", checked, want)
	}
}
