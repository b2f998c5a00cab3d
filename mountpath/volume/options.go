package volume

import (
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// Config is what an operator may set. A change at run time is a new value given to SetConfig.
type Config struct {
	VolumeSize     int64         // bytes at which a volume is full; also at most 1/64 of the filesystem
	SealAt         float64       // a volume is sealed when this part of it is used, in (0, 1]
	VacuumGarbage  float64       // dead part of a sealed volume from which it is vacuumed, in (0, 1]
	VacuumAsked    bool          // no vacuum is begun but by Store.Vacuum, while there is room
	VacuumMinAge   time.Duration // a volume is not vacuumed again (or at all) sooner after its last record
	CopyWait       time.Duration // how long emptied files wait for a copy of the store, while Options.Alone; 0: not at all
	DiskSleeps     bool          // the end of that wait is put off until the disk is written to
	VerifyGet      bool          // hash payload before it leaves; off: bytes go by sendfile
	IndexCache     int64         // bytes of Pebble's block cache; not used with Options.Memory
	IndexMemtable  int64         // bytes of a memtable; it is flushed when full
	FlushInterval  time.Duration // the index is flushed at least so often, if it has changed
	FlushBytes     int64         // and when so many bytes of volumes are indexed and not flushed
	StageBuffers   int           // buffers of 2 MiB for bodies on their way in; further bodies are spooled
	ReserveDivisor int64         // the space reserve is at most 1/ReserveDivisor of the filesystem
}

// DefaultConfig is what a node starts with.
func DefaultConfig() Config {
	return Config{VolumeSize: 1 << 30, SealAt: 0.95, VacuumGarbage: 0.30, VacuumMinAge: 0, VerifyGet: true,
		IndexCache: 64 << 20, IndexMemtable: 64 << 20, FlushInterval: 5 * time.Minute, FlushBytes: 2 << 30,
		StageBuffers: 64, ReserveDivisor: 10}
}

// Validate reports the first setting that cannot work.
func (c *Config) Validate() error {
	bad := func(key, want string) error { return ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: %s", key, want) }
	switch {
	case c.VolumeSize < 1<<20 || c.VolumeSize > format.VolumeMax:
		return bad("volume.size", "want 1MiB to 64GiB")
	case c.SealAt <= 0 || c.SealAt > 1:
		return bad("volume.seal_at", "want a fraction above 0 and at most 1")
	case c.VacuumGarbage <= 0 || c.VacuumGarbage > 1:
		return bad("vacuum.garbage", "want a fraction above 0 and at most 1")
	case c.StageBuffers < 1:
		return bad("stage buffers", "want at least 1")
	case c.IndexMemtable < 1<<20 || c.IndexCache < 0 || c.FlushBytes < 1<<20 || c.FlushInterval <= 0:
		return bad("index sizes", "want positive sizes")
	case c.ReserveDivisor < 2:
		return bad("reserve divisor", "want at least 2")
	}
	return nil
}

// Reserve is the space that client writes leave free of a filesystem of so many bytes, so that deletes, vacuum and the
// index, of so many, can always go on: two volumes and the larger of 1 GiB and a tenth of the index, but at most a part of
// the filesystem.
func (c *Config) Reserve(total, index int64) int64 {
	return min(2*c.volumeSize(total)+max(1<<30, index/10), total/c.ReserveDivisor)
}

// volumeSize is the bytes at which a volume is full on a filesystem of so many; 0: that is not known.
func (c *Config) volumeSize(total int64) int64 {
	size := c.VolumeSize
	if total > 0 {
		size = min(size, total/64)
	}
	return max(size, 1<<20)
}

// Options opens a store.
type Options struct {
	FS        disk.FS
	Dir       string // <mountpath>/.ais
	Cluster   ais.ClusterID
	Target    ais.TargetID
	Mountpath ais.MountpathID
	Clock     *Clock
	// Witness is a file on the same disk that always exists and is not empty. A read error is damage only while this
	// file can be read. If Witness is "", every repeated read error is damage.
	Witness string
	// Space is the account of the disk. The store keeps its ballast. Nil makes one without ballast for this store alone.
	Space *space.Account
	// Slot gives the slot of a name; it must be the function under which the store was filled.
	Slot func(ais.BucketID, string) ais.Slot
	// Copies gives the copy count of a bucket: slot logs and digests are kept apart by it. It is asked
	// while replaying as well as while writing.
	Copies func(ais.BucketID) uint8
	// CopiesAt, if set, overrides Copies for records stamped under a map version.
	CopiesAt func(ais.BucketID, ais.MapVersion) uint8
	// SlowShards reports whether shards are on slower disks than the store, so that Stat should not read them. May be nil.
	SlowShards func() bool
	// DeferShards lets Open succeed while the shards of such lists are unreadable. The caller then uses Incomplete and ReplayDeferred.
	DeferShards bool
	// MapVersion is the newest cluster map that the target has applied.
	MapVersion ais.MapVersion
	Config     Config
	Logger     *slog.Logger
	// Hot says whether the objects of a bucket are not to lie in a set any more: what is packed comes back. May be nil.
	Hot func(ais.BucketID, ais.SetID) bool
	// Coded reports whether a bucket is erasure-coded. The store stops listing the records of others for Plan. May be nil.
	Coded func(ais.BucketID) bool
	// Compressed reports whether new content of a bucket is to be compressed. May be nil.
	Compressed func(ais.BucketID) bool
	// WriteLists reports whether the index may keep the lists of writelist.go. May be nil.
	WriteLists func() bool
	// Retains reports whether vacuum must keep a tombstone even after its purge was agreed. May be nil.
	Retains func(ais.BucketID, ais.Stamp, ais.Slot) bool
	// Shards reads packed objects. Without it a store that has any serves all others.
	Shards Shards
	// Alone reports whether the node is the only one of its cluster. It must not block. May be nil.
	Alone func() bool
	// HasSet reports whether the node's disks have enough shards to read a set. Only the recovery of a copy asks. May be nil.
	HasSet func(ais.SetID) bool
	// Opened is called at the end of Open, before the store can serve. May be nil.
	Opened func(Reach)
	// Disks returns the node's mountpaths, for the inventories of their shards. Only the recovery of a copy asks. May be nil.
	Disks func() []shard.Disk
	// ShardFolder returns the shards on the store's disk, or nil while the inventory cannot list them. May be nil.
	ShardFolder func() *shard.Folder
	// Events gets what an operator should count; it must not block. May be nil.
	Events func(Event)
	// Stores returns how many stores share the descriptors and memory of the process. Nil means one.
	Stores func() int
	// Memory, if set, replaces the store's own index cache, and may lower Config.IndexMemtable and Config.StageBuffers.
	Memory *Memory
	// Index says where the index is kept. Open moves it there. If a separate device fails, Open uses the mountpath.
	Index IndexDevice
	// Rebuild: throw the index away and make it anew from the volumes.
	Rebuild bool
	// IndexBroken, with Rebuild, says that the index has failed. It is then removed before the rebuild. Otherwise an Open
	// without Rebuild goes back to it if the rebuild is interrupted.
	IndexBroken bool
	// Progress, if set, follows one call of Open.
	Progress *Progress
	// Revived says that coded sets may have been freed without this store. Open then has the effect of Store.DoubtSets.
	Revived bool
	// Now gives Unix milliseconds, for display and for the age of volumes.
	Now func() int64
	// ClusterNow gives the cluster time in Unix milliseconds, for the dates and ages of uploads. Nil: Now.
	ClusterNow func() int64

	watch watch
}

// watch is what tests look at: moments at which a crash must be survived. Both may be nil.
type watch struct {
	batch   func(*Store) // an index batch was committed; called by the committer, or by recovery
	flushed func(*Store) // the index was flushed because the store relies on it

	batchRecords int // replaces replayBatch unless it is 0, for more such moments
}

// Event is something that happened in a store.
type Event struct {
	Kind   EventKind
	Volume ais.VolumeID
	Offset int64
	Bytes  int64
	Err    error
	// Bucket and Name are what was read, of EventCorruptRead, where that is known.
	Bucket ais.BucketID
	Name   string
	// IndexDevice is set if Err comes from an index on a separate device, and so says nothing about the mountpath.
	IndexDevice bool
}

// EventKind says what happened.
type EventKind uint8

const (
	EventTornTail    EventKind = 1 // recovery passed over a write that never completed
	EventDamage      EventKind = 2 // bytes that were durable are not what they were
	EventPoisoned    EventKind = 3 // a write or sync failed; the volume is closed for ever
	EventCorruptRead EventKind = 4 // a read found a bad checksum
	EventVacuumed    EventKind = 5 // a volume was emptied and removed
	EventRebuilt     EventKind = 6 // the index was made anew
	EventFailed      EventKind = 7 // the store serves no more writes
	EventIndexBroken EventKind = 8 // the index cannot be trusted; a reopen rebuilds it
	EventMissing     EventKind = 9 // a volume that must exist does not
)

func (k EventKind) String() string {
	switch k {
	case EventTornTail:
		return "torn_tail"
	case EventDamage:
		return "damage"
	case EventPoisoned:
		return "poisoned"
	case EventCorruptRead:
		return "corrupt_read"
	case EventVacuumed:
		return "vacuumed"
	case EventRebuilt:
		return "rebuilt"
	case EventFailed:
		return "failed"
	case EventIndexBroken:
		return "index_broken"
	case EventMissing:
		return "missing"
	}
	return "unknown"
}

func (o *Options) clusterNow() int64 {
	if o.ClusterNow == nil {
		return o.Now()
	}
	return o.ClusterNow()
}
