package device

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// copyStep is the most that a clone copies between two checkpoints, in bytes.
const copyStep = 16 << 20

// SparseChunks is an optional extension of Chunks. With it, a clone visits only the chunks that its source has stored.
type SparseChunks interface {
	// CopyChunks is Copy for the chunks with some indices.
	CopyChunks(ctx context.Context, clone *control.Device, indices []uint32) (int, error)
	// Unlisted returns the chunks of a clone's source that a later listing may miss.
	Unlisted(ctx context.Context, clone *control.Device) (iter.Seq[uint32], error)
}

// cloneRun is one run of a clone's job.
type cloneRun struct {
	env    *job.Env
	task   *job.Task
	device *control.Device
	offset int64 // the checkpoint: the chunks before it are copied
}

func (n Needs) clone(ctx context.Context, env *job.Env, t *job.Task) (err error) {
	cloning := func(d *control.Device) bool { return d != nil && d.State == control.DeviceCloning }
	r := &cloneRun{env: env, task: t, device: current(env, t)}
	if !cloning(r.device) {
		return nil
	}
	t.Expect(0, r.device.Size)
	r.offset, _ = strconv.ParseInt(t.At, 10, 64) // 0 without a checkpoint
	next := func() (int, int64, error) {
		length := min(copyStep, r.device.Size-r.offset)
		chunks, err := n.Chunks.Copy(ctx, r.device, r.offset, length)
		return chunks, r.offset + length, err
	}
	if sparse, ok := n.Chunks.(SparseChunks); ok {
		next = func() (int, int64, error) { return r.copyPage(ctx, sparse) }
		err = r.copyUnlisted(ctx, sparse)
	}
	for ; cloning(current(env, t)); err = r.step(ctx, next) {
		if err != nil {
			return err
		}
		if r.offset >= r.device.Size {
			return env.Propose(ctx, control.DeviceStep{ID: r.device.ID, Step: control.StepCloned})
		}
	}
	return nil
}

// step runs work within the limits of the job, and records its progress.
func (r *cloneRun) step(ctx context.Context, work func() (chunks int, reached int64, err error)) error {
	var chunks int
	var reached int64
	err := r.env.Compute(ctx, r.task, func() (err error) {
		chunks, reached, err = work()
		return err
	})
	if err != nil {
		return err
	}
	r.task.Done(int64(chunks), reached-r.offset)
	r.offset = reached
	r.task.Reached(strconv.FormatInt(reached, 10))
	return r.env.Transfer(ctx, r.task, int64(chunks*r.device.ChunkSize))
}

func (r *cloneRun) chunksPerStep() int { return min(copyStep/r.device.ChunkSize, ais.ListLimitMax) }

func (r *cloneRun) copyUnlisted(ctx context.Context, c SparseChunks) error {
	unlisted, err := c.Unlisted(ctx, r.device)
	if err != nil {
		return err
	}
	var batch []uint32
	flush := func() (int, int64, error) {
		chunks, err := c.CopyChunks(ctx, r.device, batch)
		batch = batch[:0]
		return chunks, r.offset, err
	}
	for i := range unlisted {
		if batch = append(batch, i); len(batch) == r.chunksPerStep() {
			if err := r.step(ctx, flush); err != nil {
				return err
			}
		}
	}
	return r.step(ctx, flush)
}

// copyPage copies the chunks on the next page of the source's keys. A chunk is listed as long as it has any layer.
func (r *cloneRun) copyPage(ctx context.Context, c SparseChunks) (chunks int, reached int64, err error) {
	d, size := r.device, int64(r.device.ChunkSize)
	q := &ais.ListRequest{Limit: r.chunksPerStep()}
	if q.Bucket, err = r.env.Bucket(d.Source.Device); err != nil {
		return 0, 0, err
	}
	if r.offset > 0 {
		q.After = fmt.Sprintf("%08x", r.offset/size-1)
	}
	page, err := r.env.Objects.List(ctx, q)
	if err != nil {
		return 0, 0, err
	}
	if page.Truncated { // it may end after its last entry
		page.Entries = append(slices.Clip(page.Entries), ais.ListEntry{Name: page.Next})
	}
	indices := make([]uint32, len(page.Entries))
	for i := range page.Entries {
		index, err := strconv.ParseUint(page.Entries[i].Name, 16, 32)
		if err != nil {
			return 0, 0, ais.Errorf(ais.Invalid, "the source of device %q has an object %.100q that is not a chunk", d.Name, page.Entries[i].Name)
		}
		indices[i] = uint32(index)
	}
	if reached = d.Size; page.Truncated {
		reached = min(reached, (int64(indices[len(indices)-1])+1)*size)
	}
	chunks, err = c.CopyChunks(ctx, d, slices.Compact(indices))
	return chunks, reached, err
}
