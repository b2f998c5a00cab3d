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

// Disk is a mountpath with its live contents.
type Disk struct {
	ID             ais.MountpathID
	Dir            string
	Records, Bytes int64
	Error          string // why it is out of service
}

// Checked is the result of reading a disk.
type Checked struct {
	Volumes        int
	Records, Bytes int64 // that are intact
	Findings       []string
}
