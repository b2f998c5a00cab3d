package target

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Filling says how copies are filled, and whether now.
type Filling struct {
	Enabled    bool
	Aborted    bool // by an operator: the run of this map is over
	Multiplier int  // slots that are filled side by side

	Compress      bool          // sources are asked for compressed replies
	SourceTimeout time.Duration // the longest wait for one reply of a source; 0 is no bound
}

// RebalanceStatus is what the fill under one map has done here.
type RebalanceStatus struct {
	Version               ais.MapVersion
	ObjRcv, SizeRcv       int64 // entries and parts fetched, and the bytes of them as clients sent them
	ObjSent, SizeSent     int64
	SlotsTotal, SlotsDone int
	Start, End            time.Time // End zero: it goes on
	Aborted               bool
	Err                   string // of the newest attempt that failed, until there is progress again

	// SlotsBlocked lack objects of which no reachable copy can be read. Unreadable has some of their keys, and never changes.
	SlotsBlocked int
	Unreadable   map[ais.BucketID][]string
}

// Rebalance is how the fill under a map fares here, or fared; false where nothing is known of it.
func (t *Target) Rebalance(v ais.MapVersion) (RebalanceStatus, bool) {
	status, ok := t.backfill.Status(v)
	return RebalanceStatus(status), ok
}

// WholeUnder is the newest map under which everything that this target is to hold is here; 0 if there is none.
func (t *Target) WholeUnder() ais.MapVersion { return t.backfill.InSyncUnder() }

// CaughtUp returns the current map version if this target serves its slots and has nothing left to backfill under it,
// and 0 otherwise. Unlike WholeUnder it ignores the slots for which it only stands in for a node that is away.
func (t *Target) CaughtUp() ais.MapVersion {
	if v := t.backfill.CaughtUpUnder(); v == t.cluster.Load().Version() && t.AllReady() && !t.disks.Unborn(t.cluster.Load()) {
		return v
	}
	return 0
}

// Settleable returns the map version at which this target lets the primary settle the map or trim its history, or 0.
// That is WholeUnder, except while disks stand in for an absent node: after a disk failure the history must still
// name that node as the source of the older records.
func (t *Target) Settleable() ais.MapVersion {
	whole, m, v := t.WholeUnder(), t.cluster.Load(), t.disks.View(0, 1)
	if len(v.Disks) > 1 && m.FewestAlive(m.Version()) < v.Most && slices.ContainsFunc(m.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive }) ||
		t.relinker.Due(m) { // the replicas that took its place must keep their entries
		return 0
	}
	return whole
}
