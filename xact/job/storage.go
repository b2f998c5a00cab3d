package job

import (
	"context"
	"time"

	"github.com/ais/ais"
)

// The storage engine as jobs see it. These types keep the engine out of the programs that only list or start jobs.

// Home lists the keys of which this target is the home. It fails with StaleMap under any other map version.
type Home interface {
	List(ctx context.Context, m ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error)
	ListUploads(ctx context.Context, m ais.MapVersion, r *ais.UploadListRequest) (*ais.UploadPage, error)
}

// Volumes maintains the volumes on this target's disks.
type Volumes interface {
	// Garbage returns the volumes that are worth a vacuum, the most urgent of each disk first.
	Garbage() []Garbage
	// Vacuum moves the live records out of a volume and removes it. walked gets the position in the volume.
	Vacuum(ctx context.Context, at ais.MountpathID, id ais.VolumeID, walked func(bytes int64)) error
	// Inspections returns the inspection state of each disk in service.
	Inspections() []Inspection
	// Inspect reads, verifies and repairs one disk.
	Inspect(ctx context.Context, r InspectRequest, p InspectProgress) error
}

// Garbage is a volume that is worth a vacuum.
type Garbage struct {
	Mountpath ais.MountpathID
	Volume    ais.VolumeID
	Dead      int   // percent
	Live      int64 // bytes that a vacuum copies before it frees the volume
	Free      int64 // bytes free on the disk
	Reason    string
}

// Inspection is the inspection state of a disk, with its volumes and its shards. Times are Unix milliseconds.
type Inspection struct {
	Mountpath ais.MountpathID
	Bytes     int64
	Oldest    int64 // when the data that has waited longest was last read or written; 0: there is none
	Hurt      int   // volumes with known damage
	HurtSince int64 // the earliest last inspection among them; 0: one was never inspected
}

// InspectRequest selects what an inspection reads.
type InspectRequest struct {
	Mountpath ais.MountpathID
	Bucket    ais.BucketID // 0 reads everything
	Since     int64        // Unix milliseconds: volumes inspected since then are skipped
	All       bool         // also read the volumes written since then
	Bandwidth func() int64 // bytes per second; 0 is no limit
}

// InspectProgress follows an inspection.
type InspectProgress interface {
	Expect(objects, bytes int64)
	Done(objects, bytes int64)
	Lose(bucket ais.BucketID, key string) // no intact copy is left
}

// Recoder changes how this target stores the objects of which it is the home.
type Recoder interface {
	// Packable returns the idle volumes that may hold objects of a bucket which are not erasure-coded yet.
	Packable(bucket ais.BucketID, idle time.Duration) (volumes int, bytes int64)
	// Pack plans the contents of a coded set.
	Pack(ctx context.Context, r PackRequest) (PackPlan, error)
	// CommitPack checks that all shards of a planned set are stored, and points the objects into it.
	CommitPack(ctx context.Context, set ais.SetID) error
	// Rewrite stores records again with the bucket's current copy count, for a few seconds. Its result is valid even with an error.
	Rewrite(ctx context.Context, b *ais.Bucket, slots *ais.SlotSet) (Rewritten, error)
	// Unpack turns a coded volume that does not match the policy back into copies, and reports whether it found one.
	Unpack(ctx context.Context, bucket ais.BucketID, policy ais.Policy) (bytes int64, found bool, err error)
}

// PackRequest asks a home to plan a coded set.
type PackRequest struct {
	Run    string // names a pass; it covers the volumes that existed at its first request
	Bucket ais.BucketID
	Set    ais.SetID
	Size   int64         // most bytes of all data shards together
	Idle   time.Duration // how long a volume must have been idle
	All    bool          // seal open volumes and take everything
	Below  int           // if not 0, only slots with lower numbers
}

// PackPlan is a planned coded set. A Size of 0 means that nothing is left.
type PackPlan struct {
	Size    int64 `json:"size"` // bytes of each data shard
	Records int   `json:"records"`
	Bytes   int64 `json:"bytes"` // of the records
}

// Rewritten is the progress of one Rewrite.
type Rewritten struct {
	Done           ais.SlotSet // slots that are finished
	Objects, Bytes int64
}

// Sets works on coded sets. Progress functions get the amounts since their last call.
type Sets interface {
	// NewSet generates the id of a set, with holders that are alive if possible.
	NewSet(data, parity int) ais.SetID
	// Encode reads a planned set from its home, computes parity and stores all shards.
	Encode(ctx context.Context, set ais.SetID, home ais.NodeID, size int64, progress func(bytes int64)) error
	// Tend looks for lost and misplaced shards now.
	Tend(ctx context.Context) error
	// Lacking returns how many sets this target has to repair, and how many more shards the weakest may lose.
	Lacking() (sets, spare int)
	// Rebuild repairs those sets, the weakest first.
	Rebuild(ctx context.Context, progress func(sets, bytes int64)) error
	// Measure updates the share of a disk's shards in Inspection.Bytes.
	Measure(at ais.MountpathID)
	// InspectNext verifies a small part of the shards on a disk. It reports false once all were verified after since,
	// in Unix milliseconds. Damaged shards become work for Rebuild.
	InspectNext(ctx context.Context, at ais.MountpathID, since int64, bandwidth func() int64, progress func(bytes int64)) (bool, error)
}
