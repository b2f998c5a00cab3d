package diskset

import (
	"context"
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/pacing"
)

// Options makes a Set. All fields are required.
type Options struct {
	Self   ais.NodeID
	Paths  *mountpath.Set
	Map    *cmap.Map
	Clock  *volume.Clock
	Scope  []ais.Slot // all slots; fewer in tests
	Config volume.Config
	Logger *slog.Logger
	Now    func() time.Time
	Budget *pacing.Budget

	Buckets   Buckets
	Slots     Slots
	Resources Resources
	Signal    Signal
	Node      Node
}

// Buckets tells which copy counts the buckets have.
type Buckets interface {
	InUse() claims.Counts
	// Within returns the buckets that use no other counts between two maps.
	Within(counts claims.Counts, from, to ais.MapVersion) []ais.BucketID
	// Rewritten returns the counts to which buckets were converted after one settled map and up to another.
	Rewritten(after, upTo ais.MapVersion) claims.Counts
	// EverConverted returns the buckets whose policy has ever changed, with their highest count between two maps.
	EverConverted(from, to ais.MapVersion) map[ais.BucketID]int
	// Converted returns the counts of the buckets that have ever been converted from or to one of some counts.
	Converted(counts claims.Counts) claims.Counts
	// CountOf returns the copy count whose replica set knows a record: its own, unless its bucket no longer uses that.
	CountOf(*volume.Item) int
	// Incomplete reports whether a store may lack keys of a count, or of any if it is 0, because shards are unreadable.
	Incomplete(st *volume.Store, copies int) bool
	// Withholds reports whether the objects of a bucket that only a returning disk has are kept.
	Withholds(ais.BucketID) bool
}

// Slots is the replication protocol, as far as a change of disks concerns it.
type Slots interface {
	// Freeze blocks the writes of those slots that become idle soon, until thaw is called.
	Freeze(ctx context.Context, slots []ais.Slot) (frozen []ais.Slot, thaw func())
	// Interrupt makes the home reconcile a slot before it serves it again.
	Interrupt(slot ais.Slot)
	// AwaitWrites returns when this target's pending writes of the keys of some items have ended.
	AwaitWrites(ctx context.Context, slot ais.Slot, items []volume.Item) error
	// Heal replaces the records of a slot that a disk has found damaged, if any other disk or node has them.
	Heal(ctx context.Context, d *Disk, slot ais.Slot) error
	// WhileMarked marks as damaged the records in coded sets that cannot be confirmed, and calls repair for each store
	// that has any. gone says that none of those sets can return.
	WhileMarked(ctx context.Context, repair func(store *volume.Store, gone bool)) error
	// Watermark returns the commit watermark of a slot if this target is its home.
	Watermark(lead *volume.Store, slot ais.Slot, copies int) ais.Stamp
}

// Resources is what the disks share with the rest of the target.
type Resources interface {
	// StoreOptions returns the options of a disk's store, except for Config, Rebuild, IndexBroken and Revived.
	StoreOptions(*Disk) volume.Options
	// Placement returns the target's cache of a map's placement.
	Placement(*cmap.Map) *cmap.Memo
	// Multiplier returns the setting rebalance.multiplier, which is at least 1.
	Multiplier() int
}

// Signal wakes the background work of the target, including that of the Set.
type Signal interface {
	// Changed returns a channel that the next Notify closes.
	Changed() <-chan struct{}
	Notify()
}

// Node is the node that the target runs in.
type Node interface {
	// NewIncarnation is called when the loss of a disk has begun one. The cluster map must learn of it.
	NewIncarnation(ais.Epoch)
	// AllDisksFailed is called, maybe repeatedly, when no disk is left in service.
	AllDisksFailed(error)
	// HoldsShards reports whether shards keep a drained mountpath in service.
	HoldsShards(ais.MountpathID) bool
	// HoldersAnswer reports whether every target that is not out can be asked for its shards.
	HoldersAnswer(context.Context) bool
	// WentBack reports whether a returning mountpath is in an earlier state than it was last seen in.
	WentBack(*mountpath.Path) bool
	// Returned is called when a mountpath has begun to serve, before a backfill of it can end.
	Returned()
	// Reopens reports a store that is slow to open, and with nil that an opening has ended.
	Reopens(*mountpath.Path, *Reopening)
	// MayResilver reports whether slots may move between disks now.
	MayResilver() bool
}
