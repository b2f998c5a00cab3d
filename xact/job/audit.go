package job

import (
	"context"

	"github.com/ais/ais"
)

// Checker verifies the records on this target's disks. It repairs nothing.
type Checker interface {
	// Disks returns the mountpaths that should be in service.
	Disks(ctx context.Context) ([]Disk, error)
	// Check reads every record of a disk. progress gets the amounts since its last call, which may be zero.
	Check(ctx context.Context, at ais.MountpathID, progress func(records, bytes int64)) (Checked, error)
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

// Results keeps a JSON document for each job on this node, across restarts and after the job has ended.
type Results interface {
	// Load returns nil if there is none.
	Load(job string) ([]byte, error)
	Save(job string, result []byte) error
	// Prune removes the results of all jobs that keep does not want.
	Prune(keep func(job string) bool) error
}

// DoneAtLeast raises the figures of the job to a total. Work that an earlier run has counted is thus not counted again.
func (t *Task) DoneAtLeast(objects, bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &t.told.Progress
	p.Objects, p.Bytes = max(p.Objects, objects), max(p.Bytes, bytes)
	t.told.Pulse++
}
