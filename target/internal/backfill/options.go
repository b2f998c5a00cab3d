package backfill

import (
	"context"
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// Options makes a Runner. All fields are required, unless they say otherwise.
type Options struct {
	Self     ais.NodeID
	Scope    []ais.Slot // all slots; fewer in tests
	Settings func() Settings
	Logger   *slog.Logger
	Now      func() time.Time

	Disks  *diskset.Set
	Slots  *slots.Table
	Budget *pacing.Budget

	Neighbors *neighbor.Client
	Peers     Peers

	Cluster    Cluster
	Buckets    Buckets
	Home       Home
	Replicator Replicator
	Signal     diskset.Signal
}

// Settings are the rebalance settings at one moment.
type Settings struct {
	Enabled    bool
	Aborted    bool // by an operator, for the current map
	Multiplier int  // at least 1
	Calls      neighbor.CallSettings
}

// allows reports whether a backfill may run. A sole target copies from no other, so it always may.
func (s Settings) allows(m *cmap.Map) bool { return s.Enabled || len(m.Targets()) <= 1 }

// Peers carries requests to the other targets.
type Peers interface {
	States(ctx context.Context, to ais.NodeID, q *replica.States) (*replica.Stated, error)
	Scan(ctx context.Context, to ais.NodeID, q *replica.Scan) (*replica.Scanned, error)
	Look(ctx context.Context, to ais.NodeID, q *replica.Look) (*replica.Held, error)
	ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error)
	// Replaces returns a word only for the slots whose former replicas the node no longer needs.
	Replaces(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error)
	precopy.Source
}

// Cluster is the target's position in the cluster.
type Cluster interface {
	// Map returns the newest map that the target has applied.
	Map() *cmap.Map
	// Sealed returns the newest map version before which no operation is under way.
	Sealed() ais.MapVersion
	// Incarnation changes when the target loses a disk.
	Incarnation() ais.Epoch
	// Standing returns the placement history of a slot.
	Standing(m *cmap.Map, slot ais.Slot, copies int) *replica.Standing
}

// Buckets tells which copy counts the buckets have. Lists are in ascending order, and belong to the caller.
type Buckets interface {
	// Counts returns those in use. It may visit every bucket.
	Counts() []int
	// Mixed returns a count and those with which it exchanges records while buckets are converted.
	Mixed(copies int) []int
	// Copies returns how many replicas hold every record of a bucket.
	Copies(ais.BucketID) int
}

// Replicator sends items of the local disks to all other replicas of a tenure. They refuse if that has ended.
type Replicator interface {
	Replicate(ctx context.Context, tn *slots.Tenure, disks []*diskset.Disk, it *volume.Item) error
	// Restamp is Replicate with a new stamp.
	Restamp(ctx context.Context, tn *slots.Tenure, disks []*diskset.Disk, it *volume.Item) error
}

// Home is the target as the replica that orders a slot's writes.
type Home interface {
	// StampedSince reports whether this target has stamped an item after a takeover.
	StampedSince(takeover ais.Stamp, it *volume.Item) bool
	// NeedsNewStamps reports whether a store has uncommitted records that readers of a change feed may have passed.
	NeedsNewStamps(store *volume.Store, slot ais.Slot, copies int) bool
	// Reconcile makes the replicas of slots agree, each for the copy counts above a number. It returns the slots that
	// may be claimed, with their slots.State.Since, or zero if this target does not serve them.
	Reconcile(ctx context.Context, m *cmap.Map, above map[ais.Slot]int, failed func(error)) map[ais.Slot]ais.Stamp
	// Advance moves the commit watermarks of a claimed slot, or repeats its takeover if there was one after Reconcile.
	Advance(slot ais.Slot, counts []int, since ais.Stamp)
}
