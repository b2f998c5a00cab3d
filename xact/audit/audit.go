package audit

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "audit"

// Needs is what the kind needs from its node.
type Needs struct {
	Checker Checker
	Store   Store
}

// Checker verifies the records on this target's disks. It repairs nothing.
type Checker interface {
	// Disks returns the mountpaths that should be in service.
	Disks(ctx context.Context) ([]job.Disk, error)
	// Check reads every record of a disk. progress gets the amounts since its last call, which may be zero.
	Check(ctx context.Context, at ais.MountpathID, progress func(records, bytes int64)) (job.Checked, error)
}

// Store keeps a JSON document for each job on this node, across restarts and after the job has ended.
type Store interface {
	// Load returns nil if there is none.
	Load(job string) ([]byte, error)
	Save(job string, result []byte) error
	// Prune removes the results of all jobs that keep does not want.
	Prune(keep func(job string) bool) error
}

// New returns the kind. It reads all disks of a target at once. Its tries span two minutes, for a restarted target to open its disks.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Read and verify every record, and report damage without repairing it",
		Way: job.Partitioned, Scope: job.OfTarget, Startable: true,
		Parameters: []job.Parameter{{Name: job.ParameterTarget, Says: "the ID of one target; all targets by default"}},
		Tries:      8, Step: 5 * time.Minute, Batch: 1, Memory: 16 << 20, Kept: 20,
		Work: n.work, Routes: n.routes,
	}
}

// run is one run of a target's part.
type run struct {
	Needs
	task           *job.Task
	records, bytes atomic.Int64 // of the finished disks and those being read

	mu       sync.Mutex
	finished results
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	disks, err := n.Checker.Disks(ctx)
	if err != nil {
		return err
	}
	if err := n.Store.Prune(func(id string) bool { return inTable(env, id) }); err != nil {
		return err
	}
	r := &run{Needs: n, task: t}
	if r.finished, err = n.load(t.Job.ID); err != nil {
		return err
	}
	for _, done := range r.finished.Disks {
		r.progress(done.Records, done.Bytes)
	}
	var left []ais.MountpathID
	records, bytes := r.records.Load(), r.bytes.Load()
	for _, d := range disks {
		if _, done := Find(r.finished.Disks, d.ID); !done && d.Error == "" {
			left, records, bytes = append(left, d.ID), records+d.Records, bytes+d.Bytes
		}
	}
	t.Expect(records, bytes)
	err = job.EachDisk(ctx, t, func() []ais.MountpathID { return left }, func(disk ais.MountpathID) error { return r.read(ctx, disk) })
	if err != nil {
		return err
	}
	return verdict(disks, r.finished.Disks)
}

func (r *run) progress(records, bytes int64) {
	r.task.DoneAtLeast(r.records.Add(records), r.bytes.Add(bytes))
}

// read checks one disk and stores its result. A failure of the disk is a result too.
func (r *run) read(ctx context.Context, disk ais.MountpathID) error {
	c, err := r.Checker.Check(ctx, disk, r.progress)
	result := Result{Mountpath: uint64(disk), Volumes: c.Volumes, Records: c.Records, Bytes: c.Bytes, Findings: c.Findings}
	if err != nil {
		if ctx.Err() != nil || ais.IsKind(err, ais.Unavailable) {
			return err
		}
		result.Error = err.Error()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.finished.Disks = append(r.finished.Disks, result)
	return r.save(r.task.Job.ID, r.finished)
}

// Find returns the result of a disk.
func Find(all []Result, disk ais.MountpathID) (Result, bool) {
	i := slices.IndexFunc(all, func(r Result) bool { return r.Mountpath == uint64(disk) })
	if i < 0 {
		return Result{}, false
	}
	return all[i], true
}

// verdict returns an error that names the first finding, if there is any.
func verdict(disks []job.Disk, all []Result) error {
	var found []string
	for _, d := range disks {
		r, _ := Find(all, d.ID)
		if d.Error != "" {
			found = append(found, fmt.Sprintf("mountpath %s is out of service: %s", d.Dir, d.Error))
		}
		if r.Error != "" {
			found = append(found, fmt.Sprintf("mountpath %s cannot be read: %s", d.Dir, r.Error))
		}
		for _, f := range r.Findings {
			found = append(found, fmt.Sprintf("mountpath %s: %s", d.Dir, f))
		}
	}
	switch len(found) {
	case 0:
		return nil
	case 1:
		return ais.Errorf(ais.Precondition, "%s", found[0])
	}
	return ais.Errorf(ais.Precondition, "%d findings; the first: %s", len(found), found[0])
}
