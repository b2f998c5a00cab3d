package backfill

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/pacing"
	"github.com/ais/ais/internal/redundancy/precopy"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/volume"
)

// Options makes a Runner. All fields are required, unless they say otherwise.
type Options struct {
	Self     ais.NodeID
	Scope    []ais.Slot // all slots; fewer in tests
	Settings func() Settings
	Logger   *slog.Logger
	Now      func() time.Time

	Disks  *diskset.Set
	Budget *pacing.Budget

	Neighbors *neighbor.Client
	Peers     Peers
	Scanner   Scanner        // may be nil
	Precopy   precopy.Source // the other targets; may be nil

	Successors Successors // may be nil

	Cluster Cluster
	Buckets Buckets
	Slots   Slots
	Home    Home
	Signal  diskset.Signal
}

// Settings are the rebalance settings at one moment.
type Settings struct {
	Enabled    bool
	Aborted    bool // by an operator, for the current map
	Release    bool // former replicas may be dropped before the map settles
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
}

// Scanner scans many slots in one call.
type Scanner interface {
	ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error)
}

// Successors asks the nodes that have taken this target's place.
type Successors interface {
	// Replaces returns a word only for the slots whose former replicas the node no longer needs.
	Replaces(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error)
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

// Slots is the state of the replication protocol.
type Slots interface {
	// Slot returns a slot without locking it.
	Slot(ais.Slot) Slot
	// ReleaseOldMap refreshes a slot if it was ever used, or it would keep an old map in memory.
	ReleaseOldMap(ais.Slot)
}

// Slot is the protocol's state of one slot. Refresh, State and Tenure need its lock.
type Slot interface {
	sync.Locker
	// Refresh brings the slot up to the newest map.
	Refresh() SlotState
	// State returns the state as of the last refresh by any goroutine.
	State() SlotState
	// Tenure returns the tenure of a copy count under the map of State.
	Tenure(copies int) Tenure
}

// SlotState is how a slot stands at this target under one map.
type SlotState struct {
	Map   *cmap.Map
	Home  ais.NodeID // 0 if no replica is alive
	Rank  int        // of this target, which holds the copy counts above it
	Ready bool       // this target is the home, and has taken the slot over
	Since ais.Stamp  // when it did
}

// Tenure is a period in which a slot's replica set stays the same. Replicas refuse the writes of one that has ended.
type Tenure interface {
	Standing() *replica.Standing
	// Replicate sends an item of the local disks to all other replicas.
	Replicate(ctx context.Context, disks []*diskset.Disk, it *replica.Item) error
	// Restamp is Replicate with a new stamp.
	Restamp(ctx context.Context, disks []*diskset.Disk, it *replica.Item) error
}

// Home is the target as the replica that orders a slot's writes. The caller holds no lock.
type Home interface {
	// StampedSince reports whether this target has stamped an item after a takeover.
	StampedSince(takeover ais.Stamp, it *replica.Item) bool
	// NeedsNewStamps reports whether a store has uncommitted records that readers of a change feed may have passed.
	NeedsNewStamps(store *volume.Store, slot ais.Slot, copies int) bool
	// Reconcile makes the replicas of slots agree, each for the copy counts above a number. It returns the slots that
	// may be claimed, with their SlotState.Since, or zero if this target does not serve them.
	Reconcile(ctx context.Context, m *cmap.Map, above map[ais.Slot]int, failed func(error)) map[ais.Slot]ais.Stamp
	// Advance moves the commit watermarks of a claimed slot, or repeats its takeover if there was one after Reconcile.
	Advance(slot ais.Slot, counts []int, since ais.Stamp)
}
