package device

import (
	"context"
	"fmt"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// The names of the kinds.
const (
	CloneName  = "device-clone"
	RemoveName = "device-remove"
	TrimName   = "device-trim"
)

// Needs is what the kinds need from their node.
type Needs struct{ Chunks Chunks }

// Chunks works on the contents of block devices. The calls are safe to repeat, also by a former runner, and they wait
// out passing failures.
type Chunks interface {
	// Copy copies the allocated chunks in a range of a clone from its source, and returns their number.
	Copy(ctx context.Context, clone *control.Device, offset, length int64) (int, error)
	// Trim deletes the versions of some chunks that neither the device nor a snapshot reads. Of a device that is being
	// removed it deletes all.
	Trim(ctx context.Context, d *control.Device, keys []string) error
	// Empty waits for the running writes to a device's bucket, and reports whether it has no objects.
	Empty(ctx context.Context, b *ais.Bucket) (bool, error)
}

// NewClone returns the kind that fills a device from a snapshot.
func NewClone(n Needs) job.Kind {
	return job.Kind{
		Name: CloneName, Says: "Copy a snapshot of a block device to a new device",
		Way: job.Leased, Scope: job.OfBucket,
		Tries: 10, Step: time.Minute, Batch: 1, Memory: 16 << 20, Kept: 100,
		Due:  due(CloneName, "it is a new clone", func(d *control.Device) bool { return d.State == control.DeviceCloning && d.Offline == "" }),
		Work: n.clone,
	}
}

// NewRemove returns the kind that deletes the chunks of a device, and then its record.
func NewRemove(n Needs) job.Kind {
	return job.Kind{
		Name: RemoveName, Says: "Delete the contents of a removed block device",
		Way: job.Leased, Scope: job.OfBucket, RemovesBucket: true,
		Tries: 10, Step: time.Minute, Batch: 1, Memory: 16 << 20, Kept: 100,
		Due:  due(RemoveName, "it was removed", func(d *control.Device) bool { return d.State == control.DeviceRemoving }),
		Work: n.remove,
	}
}

// NewTrim returns the kind that deletes the versions of chunks that only removed snapshots read.
func NewTrim(n Needs) job.Kind {
	return job.Kind{
		Name: TrimName, Says: "Reclaim the space of a block device's removed snapshots",
		Way: job.Leased, Scope: job.OfBucket,
		Tries: 10, Step: time.Minute, Batch: 1, Memory: 16 << 20, Kept: 100,
		Due:  due(TrimName, "a snapshot was removed, or the device was rolled back", func(d *control.Device) bool { return d.Untrimmed != 0 }),
		Work: n.trim,
	}
}

func due(kind, reason string, wanted func(*control.Device) bool) func(*control.View, time.Time) []job.Candidate {
	return func(v *control.View, now time.Time) (found []job.Candidate) {
		for _, d := range v.Devices() {
			if b, ok := v.BucketByID(d.ID); ok && wanted(d) {
				found = append(found, job.Candidate{Kind: kind, Scope: control.XactionScope{Bucket: d.ID}, Reason: reason, Detected: now.UnixMilli(),
					Parameters: map[string]string{job.ParameterBucketName: b.Name}})
			}
		}
		return found
	}
}

// current returns the job's device, or nil if it is gone.
func current(env *job.Env, t *job.Task) *control.Device {
	d, _ := env.State.View().DeviceByID(t.Job.Scope.Bucket) // the only error is NotFound
	return d
}

func (n Needs) trim(ctx context.Context, env *job.Env, t *job.Task) error {
	for {
		d := current(env, t)
		if d == nil || d.Untrimmed == 0 {
			return nil
		}
		// The checkpoint is valid only for the removal that it names: a later one frees earlier chunks too.
		var seen ais.ControlIndex
		var after string
		if _, err := fmt.Sscan(t.At, &seen, &after); err != nil || seen != d.Untrimmed {
			after = ""
		}
		if err := n.sweep(ctx, env, t, d, after); err != nil {
			return err
		}
		if err := env.Propose(ctx, control.DeviceStep{ID: d.ID, Step: control.StepTrimmed, Seen: d.Untrimmed}); err != nil {
			return err
		}
	}
}

func (n Needs) remove(ctx context.Context, env *job.Env, t *job.Task) error {
	for {
		d := current(env, t)
		b, err := env.Bucket(t.Job.Scope.Bucket)
		if d == nil || err != nil {
			return nil
		}
		if err := n.sweep(ctx, env, t, d, ""); err != nil {
			return err
		}
		empty, err := n.Chunks.Empty(ctx, b)
		if err != nil {
			return err
		}
		if empty {
			return env.Propose(ctx, control.DeviceStep{ID: d.ID, Step: control.StepRemoved})
		}
	}
}

// sweep trims the chunks after a key that may have a version to spare.
func (n Needs) sweep(ctx context.Context, env *job.Env, t *job.Task, d *control.Device, after string) error {
	b, err := env.Bucket(d.ID)
	if err != nil {
		return err
	}
	for more := true; more; {
		err := env.Compute(ctx, t, func() error {
			page, err := env.Objects.List(ctx, &ais.ListRequest{Bucket: b, After: after, Versions: true, Limit: ais.ListLimitMax})
			if err != nil {
				return err
			}
			var keys []string
			for i := range page.Entries {
				e := &page.Entries[i]
				cut := page.Truncated && e.Name == page.Next // its other versions are not listed
				abandoned := !d.Includes(d.Layer, layerOf(e))
				if spare := d.State == control.DeviceRemoving || !e.Latest || e.Size == 0 || cut || abandoned; spare && (len(keys) == 0 || keys[len(keys)-1] != e.Name) {
					keys = append(keys, e.Name)
				}
			}
			if err := n.Chunks.Trim(ctx, d, keys); err != nil {
				return err
			}
			more, after = page.Truncated, page.Next
			t.Done(int64(len(keys)), 0)
			t.Reached(fmt.Sprint(uint64(d.Untrimmed), " ", after))
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// layerOf returns the layer that a version of a chunk belongs to.
func layerOf(e *ais.ListEntry) uint64 { return ais.Stamp(e.Version).Counter() }
