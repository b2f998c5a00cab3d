package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "inspect"

// Needs is what the kind needs from its node.
type Needs struct {
	Volumes Volumes
	Shards  Shards
}

// Volumes verifies the volumes on this target's disks.
type Volumes interface {
	// Inspections returns the inspection state of each disk in service.
	Inspections() []job.Inspection
	// Inspect reads, verifies and repairs one disk.
	Inspect(ctx context.Context, r job.InspectRequest, p job.InspectProgress) error
}

// Shards verifies the shards on this target's disks. progress gets the amount since its last call.
type Shards interface {
	// Measure updates the share of a disk's shards in job.Inspection.Bytes.
	Measure(at ais.MountpathID)
	// UninspectedBytes returns about how much InspectNext has to read.
	UninspectedBytes(at ais.MountpathID, since int64) int64
	// InspectNext verifies a small part of the shards on a disk. It reports false once all were verified after since,
	// in Unix milliseconds. Damaged shards become work for a rebuild.
	InspectNext(ctx context.Context, at ais.MountpathID, since int64, bandwidth func() int64, progress func(bytes int64)) (bool, error)
}

// New returns the kind. It inspects all disks at once, each at its own pace. Each disk records when its volumes and shards were inspected, so the
// checkpoint is only the time at which the job started.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Read and verify stored data, and repair damage from other copies",
		Way: job.Partitioned, Scope: job.OfTarget, Startable: true, BucketOptional: true, Yields: true,
		Parameters: []job.Parameter{
			{Name: job.ParameterTarget, Says: "the ID of one target; all targets by default"},
			{Name: job.ParameterMountpath, Says: "the ID of one of its mountpaths; all by default"},
		},
		Tries: 3, Step: 2 * time.Minute, Batch: 1, Memory: 8 << 20, Kept: 200,
		Detect: n.detect, Work: n.work,
	}
}

// parameterSince marks an automatic inspection that the first release recorded.
const parameterSince = "since"

func (n Needs) detect(env *job.Env, now time.Time) []job.Candidate {
	period := env.Config().Get(control.InspectPeriod).Duration()
	c := job.Candidate{Kind: Name, Scope: control.XactionScope{Target: env.Self}}
	for _, disk := range n.Volumes.Inspections() {
		if priority, reason := urgency(disk, period, now); priority > c.Priority {
			c.Priority, c.Reason = priority, fmt.Sprintf("mountpath %s: %s", disk.Mountpath, reason)
		}
	}
	if c.Priority == 0 {
		return nil
	}
	return []job.Candidate{c}
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	if job.Automatic(t.Job) || t.Job.Parameters[parameterSince] != "" {
		return n.inspectDue(ctx, env, t)
	}
	return n.inspectAll(ctx, env, t)
}

// inspectDue reads the volumes and shards that inspect.period asks for.
func (n Needs) inspectDue(ctx context.Context, env *job.Env, t *job.Task) error {
	period := func() time.Duration { return env.Config().Get(control.InspectPeriod).Duration() }
	due := func() (disks []ais.MountpathID) {
		for _, disk := range n.Volumes.Inspections() {
			if priority, _ := urgency(disk, period(), time.Now()); priority > 0 {
				disks = append(disks, disk.Mountpath)
			}
		}
		return disks
	}
	return job.EachDisk(ctx, t, due, func(id ais.MountpathID) error {
		n.Shards.Measure(id)
		disk, ok := n.stateOf(id)
		if !ok {
			return nil // it has just left service
		}
		began := time.Now()
		request := job.InspectRequest{Mountpath: id, Since: began.Add(-period() / includeAfter).UnixMilli(),
			Bandwidth: func() int64 { return paceUnder(env.Config(), disk, began) }}
		// Shards can take days. New damage in a volume ends the pass, and the next one starts with that.
		return n.inspectDisk(ctx, env, t, request, func() bool {
			disk, _ := n.stateOf(id)
			return repairDue(disk, time.Now())
		})
	})
}

func (n Needs) stateOf(id ais.MountpathID) (job.Inspection, bool) {
	for _, disk := range n.Volumes.Inspections() {
		if disk.Mountpath == id {
			return disk, true
		}
	}
	return job.Inspection{}, false
}

// inspectDisk verifies the volumes of a disk and then its shards. Both are in the total from the start.
func (n Needs) inspectDisk(ctx context.Context, env *job.Env, t *job.Task, r job.InspectRequest, interrupt func() bool) error {
	t.ExpectMore(0, n.Shards.UninspectedBytes(r.Mountpath, r.Since))
	if err := n.Volumes.Inspect(ctx, r, progress{t, env}); err != nil {
		return errors.Join(err, n.inspectShards(ctx, t, r, nil))
	}
	return n.inspectShards(ctx, t, r, interrupt)
}

// inspectShards verifies the shards that a request covers, until interrupt, which may be nil, reports true.
func (n Needs) inspectShards(ctx context.Context, t *job.Task, r job.InspectRequest, interrupt func() bool) error {
	read := func(bytes int64) { t.Done(0, bytes) }
	for {
		more, err := n.Shards.InspectNext(ctx, r.Mountpath, r.Since, r.Bandwidth, read)
		if err != nil || !more || interrupt != nil && interrupt() {
			return err
		}
	}
}

// inspectAll reads everything that an operator asked for, at inspect.bandwidth.
func (n Needs) inspectAll(ctx context.Context, env *job.Env, t *job.Task) error {
	since, err := strconv.ParseInt(t.At, 10, 64)
	if err != nil { // this is the first run
		since = time.Now().UnixMilli()
	}
	t.Reached(strconv.FormatInt(since, 10))
	var disks []ais.MountpathID
	for _, disk := range n.Volumes.Inspections() {
		disks = append(disks, disk.Mountpath)
	}
	if only := t.Job.Scope.Mountpath; only != 0 && !slices.Contains(disks, only) {
		return ais.Errorf(ais.NotFound, "mountpath %s is not in service", only)
	}
	if len(disks) == 0 {
		return ais.Errorf(ais.NotFound, "no mountpath is in service")
	}
	bandwidth := func() int64 { return limit(env) }
	return job.EachDisk(ctx, t, func() []ais.MountpathID { return disks }, func(id ais.MountpathID) error {
		request := job.InspectRequest{Mountpath: id, Bucket: t.Job.Scope.Bucket, Since: since, All: true, Bandwidth: bandwidth}
		if request.Bucket != 0 {
			return n.Volumes.Inspect(ctx, request, progress{t, env})
		}
		n.Shards.Measure(id)
		return n.inspectDisk(ctx, env, t, request, nil)
	})
}

func limit(env *job.Env) int64 { return env.Config().Get(control.InspectBandwidth).Size() }

// progress reports the inspection of one disk to the task.
type progress struct {
	*job.Task
	env *job.Env
}

func (p progress) Expect(objects, bytes int64) { p.ExpectMore(objects, bytes) }

func (p progress) Lose(bucket ais.BucketID, key string) {
	name := fmt.Sprint("bucket ", uint64(bucket))
	if b, err := p.env.Bucket(bucket); err == nil {
		name = b.Name
	}
	p.Leave(name+"/"+key, ais.Errorf(ais.Corrupt, "no intact copy of it is left"))
}
