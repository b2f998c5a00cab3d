package target

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
)

// Options makes a Target. A function, interface or pointer is required, unless it is in optionalFields.
type Options struct {
	Self  ais.NodeID
	Disks *mountpath.Set
	// Seed is that of the cluster's slot hash.
	Seed uint64
	// Map is the newest cluster map known at the start.
	Map *cmap.Map
	// BucketOpen says whether a bucket takes writes: an error while it is being deleted, or after.
	BucketOpen func(ais.BucketID) error
	// Bucket gives a bucket as it is now: it may change while a body comes.
	Bucket func(ais.BucketID) (*ais.Bucket, bool)
	// AwaitThaw waits for the end of a bucket's Freeze.
	AwaitThaw func(context.Context, *ais.Bucket) error
	// Buckets gives all of them.
	Buckets func() []*ais.Bucket
	// Copies is how many replicas hold every record of a bucket; asked while replaying, too.
	Copies func(ais.BucketID) int
	// Histories returns those of the buckets whose policy has changed. They must be at least as new as any map that is
	// passed to Apply.
	Histories func() map[ais.BucketID]*ais.CopyHistory
	// PlainCounts returns a set with bit c for each copy count c of the buckets that have no history. It must be no
	// newer than a later result of Histories.
	PlainCounts func() uint32
	Peers       Peers
	// Forward calls Commit on another target.
	Forward func(context.Context, ais.NodeID, *Received) (Committed, error)
	// SetGone reports whether a coded set can never be read again.
	// SetFreed reports whether the other targets have removed a set because they needed it no more.
	SetGone, SetFreed func(context.Context, ais.SetID) bool
	// HoldersAnswer reports whether every target that is not out can be asked for its shards.
	HoldersAnswer func(context.Context) bool
	// SetsConfirmed is Shards.Hold for many sets.
	SetsConfirmed func(context.Context, []ais.SetID) []bool
	// Lease is nil while this target may answer; asked when an answer is ready. LeaseMost is the longest that
	// any lease of the cluster may last.
	Lease     func() error
	LeaseMost func() time.Duration
	// SpinUp is how much longer a replica may take for a write, because its disk may be asleep.
	SpinUp func() time.Duration
	// Clock goes on while the machine sleeps.
	Clock func() ais.Instant
	// Accuse reports a target that does not answer a write. It must not block.
	Accuse func(ais.NodeID)
	// Shards reads what is packed. Hot is as in volume.Options.
	Shards volume.Shards
	Hot    func(ais.BucketID, ais.SetID) bool
	// ShardFolder is volume.Options.ShardFolder for each mountpath.
	ShardFolder func(ais.MountpathID) *shard.Folder
	// Coded is volume.Options.Coded.
	Coded func(ais.BucketID) bool
	// Compressed is volume.Options.Compressed.
	Compressed func(ais.BucketID) bool
	// WriteLists is volume.Options.WriteLists.
	WriteLists func() bool
	// Withholds reports whether the objects of a bucket that only a returning disk has are kept: see package withheld.
	Withholds func(ais.BucketID) bool
	// Coding returns how a body is erasure-coded as it arrives, or nil if it is replicated.
	Coding func(bucket ais.BucketID, size int64) *volume.Coding
	// Receives reports whether this target takes a body for another home, and has it committed by Forward.
	Receives func(bucket, name string, size int64) bool
	// AwaitRoom may delay or refuse a write before its body is read, and with size -1 before a replicated extent.
	AwaitRoom func(ctx context.Context, bucket *ais.Bucket, size int64) error
	// Admission holds new writes while space is returning to a nearly full disk. May be nil.
	Admission Admission
	// Vacant reports whether nothing but what the stores keep lies on a mountpath that is to go.
	Vacant   func(ais.MountpathID) bool
	WentBack func(*mountpath.Path) bool // reports whether a mountpath returns in an earlier state than it left
	Returned func()                     // is called when a mountpath has begun to serve in a running target
	// Reopens is called each second for a mountpath whose store is slow to open, and with nil when an opening has ended.
	// A mountpath that was paused meanwhile then waits for Enable. It must not block.
	Reopens func(*mountpath.Path, *Reopening)
	// Overclaims reports whether the target may lack a last write that only a former replica has.
	Overclaims func() bool
	// OverclaimsTo reports whether the target may lack a last write of a slot that a peer has.
	OverclaimsTo func(peer ais.NodeID, slot ais.Slot) bool
	// OnNewIncarnation is called when the running target begins a new incarnation, because it has lost data. The map must
	// have that incarnation before any node writes here again. It must not block.
	OnNewIncarnation func(ais.Epoch)
	// OnLastDiskLost is called when no disk is left. It must not block.
	OnLastDiskLost func(error)
	// Filling says how copies are filled, and whether now.
	Filling func() Filling
	// Budget paces the repairs of the whole node.
	Budget *pacing.Budget
	// Resilvering says whether slots may move among the mountpaths.
	Resilvering func() bool
	Volume      volume.Config
	Logger      *slog.Logger
	// Memory and Index are as in volume.Options.
	Memory *volume.Memory
	Index  volume.IndexDevice
	// Opened is called for each store that has opened, before it serves.
	Opened func(ais.MountpathID, volume.Reach)
	// Events gets what happens in the stores; it must not block.
	Events func(ais.MountpathID, volume.Event)
	// Now gives the wall clock, for display and for ages. Nil: time.Now.
	Now func() time.Time
	// Earliest and Latest bound the cluster time. Retentions end by the first, and writes are dated by the second.
	Earliest, Latest func() time.Time

	few []ais.Slot // the only slots there are, in a test of many maps; nil: all
}

// optionalFields are the fields of Options that may be nil.
func optionalFields() []string { return []string{"Admission", "Index", "Memory", "Now", "ShardFolder"} }

// validate names the required fields that are nil. It visits all fields, so a new one is required by default.
func (o *Options) validate() error {
	var missing []string
	for field, value := range reflect.ValueOf(o).Elem().Fields() {
		nilable := slices.Contains([]reflect.Kind{reflect.Func, reflect.Interface, reflect.Pointer}, value.Kind())
		if nilable && value.IsNil() && !slices.Contains(optionalFields(), field.Name) {
			missing = append(missing, field.Name)
		}
	}
	if len(missing) > 0 {
		return ais.Errorf(ais.Invalid, "the options of the target lack %s", strings.Join(missing, ", "))
	}
	return nil
}
