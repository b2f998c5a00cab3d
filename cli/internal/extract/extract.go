package extract

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/mountpath/volume"
)

// Reporter follows an extraction. Only Copied may be called by several goroutines at once.
type Reporter interface {
	Warn(text string)
	Planned(bytes int64)
	Copied(bytes int64)
	Done(Result)
}

// Result is what became of an object. One without a key stands for its whole bucket.
type Result struct {
	Object
	Path       string          // in the folder of the bucket; "" in a listing
	Existed    bool            // a file of its size and time was there
	Err        error           // why it was not written
	Attributes *ais.Attributes // nil unless Selection.Attributes asks for them
}

// Summary counts the results.
type Summary struct {
	Objects int64 `json:"objects"`
	Bytes   int64 `json:"bytes"`
	Existed int64 `json:"existed"`
	Failed  int64 `json:"failed"`
	// InDoubt are those among Objects and Existed that may have been overwritten or deleted.
	InDoubt int64 `json:"in_doubt"`
	// Incomplete says that all copies of some objects may be on disks that are absent or damaged.
	Incomplete bool `json:"incomplete"`
}

// Err is nil if no object is missing or in doubt.
func (s *Summary) Err() error {
	switch {
	case s.Failed > 0:
		return ais.Errorf(ais.Unavailable, "not all objects were written: %d failed", s.Failed)
	case s.InDoubt > 0:
		return ais.Errorf(ais.Unavailable, "the disks may lack newer data for %s in doubt", plural.Of(s.InDoubt, "object"))
	case s.Incomplete:
		return ais.Errorf(ais.Unavailable, "objects may be missing, because too many disks are absent, damaged or in use")
	}
	return nil
}

const (
	batchShare     = 16  // a batch may fill this part of the memory budget
	taskBytes      = 320 // of memory, without key and path
	readersPerDisk = 4   // so few that they stay close together on a hard disk
	readerBytes    = 32 << 20
)

// extraction is one call of List or Write.
type extraction struct {
	Selection
	sources  *offline.Sources
	reporter Reporter

	batch      map[*offline.Disk][]task
	batchBytes int64 // of memory

	mu      sync.Mutex // guards what follows, and the calls of reporter.Done
	summary Summary
	matched []string // the prefixes that have selected something
}

// task is an object that waits for its turn on a disk.
type task struct {
	Object
	path string
	at   volume.Position
}

// List reports the objects that Write would write, in the order of their keys. It reads only indexes, and records for their attributes.
func List(ctx context.Context, sources *offline.Sources, wanted Selection, r Reporter) (Summary, error) {
	x := &extraction{Selection: wanted, sources: sources, reporter: r}
	return x.run(ctx, func(buckets []bucket) (err error) {
		for _, b := range buckets {
			err = x.eachKey(ctx, b, func(objects []Object) error {
				for _, o := range objects {
					x.done(x.described(ctx, Result{Object: o}))
				}
				return nil
			})
		}
		return cmp.Or(err, x.listWithheld(ctx, buckets)) // err is that of ctx, so it lasts
	})
}

// Write writes objects as to/BUCKET/KEY. An object that fails is counted and reported, and is no error.
func Write(ctx context.Context, sources *offline.Sources, wanted Selection, to string, r Reporter) (Summary, error) {
	x := &extraction{Selection: wanted, sources: sources, reporter: r, batch: map[*offline.Disk][]task{}}
	return x.run(ctx, func(buckets []bucket) error {
		folders := map[ais.BucketID]folder{}
		write := func() error { return x.writeBatch(ctx, folders) }
		for _, b := range buckets {
			folders[b.id] = newFolder(to, b.name, sources.Dirs)
			if err := folders[b.id].err; err != nil {
				x.reporter.Warn("cannot make the folder of " + b.name + ": " + err.Error())
			}
			if err := x.plan(ctx, b, folders[b.id], write); err != nil {
				return err
			}
		}
		return cmp.Or(write(), x.writeWithheld(ctx, buckets, folders))
	})
}

func (x *extraction) run(ctx context.Context, work func([]bucket) error) (Summary, error) {
	buckets, err := x.selectBuckets(ctx)
	if err == nil {
		err = work(buckets)
	}
	if ctx.Err() != nil {
		return x.summary, ctx.Err()
	}
	gaps := x.sources.Gaps()
	for _, text := range gaps.Warnings {
		x.reporter.Warn(text)
	}
	x.summary.Incomplete = gaps.Lacking >= gaps.Places || slices.ContainsFunc(buckets, func(b bucket) bool { return gaps.MayHide(b.copies) })
	if err == nil {
		err = x.checkMatched()
	}
	return x.summary, err
}

// plan adds the objects of a bucket to the batch, and calls write whenever that is full.
func (x *extraction) plan(ctx context.Context, b bucket, to folder, write func() error) error {
	limit := x.sources.MemoryBytes() / batchShare
	p := parents{emit: func(objects []Object, isParent bool) error {
		for _, o := range objects {
			x.add(ctx, task{Object: o, path: to.accepted(pathOf(&o, isParent))})
		}
		if x.batchBytes < limit {
			return nil
		}
		return write()
	}}
	if err := x.eachKey(ctx, b, p.add); err != nil {
		return err
	}
	return p.release("")
}

func (x *extraction) add(ctx context.Context, t task) {
	disk := t.disks[0]
	_ = disk.Read(ctx, func(st *volume.Store) (err error) { // the read of the object reports the error
		t.at, err = st.PositionOf(&volume.Item{Bucket: t.bucketID, Name: t.Key, Version: t.Version})
		return err
	})
	x.batch[disk] = append(x.batch[disk], t)
	x.batchBytes += int64(taskBytes + len(t.Key) + len(t.path))
	x.reporter.Planned(t.Size)
}

// writeBatch reads the disks at the same time, and each from its beginning to its end.
func (x *extraction) writeBatch(ctx context.Context, folders map[ais.BucketID]folder) error {
	disksAtOnce := max(1, int(x.sources.MemoryBytes()/2/readerBytes/readersPerDisk))
	err := flow.Each(ctx, disksAtOnce, slices.Collect(maps.Values(x.batch)), func(ctx context.Context, tasks []task) error {
		slices.SortFunc(tasks, func(a, b task) int { return a.at.Compare(b.at) })
		return flow.Each(ctx, readersPerDisk, tasks, func(ctx context.Context, t task) error {
			existed, err := folders[t.bucketID].write(&t, x.reporter.Copied, func(out *output) error { return x.read(ctx, &t.Object, out) })
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if existed {
				x.reporter.Copied(t.Size)
			}
			x.done(x.described(ctx, Result{Object: t.Object, Path: t.path, Existed: existed, Err: err}))
			return nil
		})
	})
	clear(x.batch)
	x.batchBytes = 0
	return err
}

func (x *extraction) done(r Result) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.noteMatch(r.Key)
	if r.InDoubt && r.Err == nil {
		x.summary.InDoubt++
	}
	switch {
	case r.Err != nil:
		x.summary.Failed++
	case r.Existed:
		x.summary.Existed++
	default:
		x.summary.Objects++
		x.summary.Bytes += r.Size
	}
	x.reporter.Done(r)
}
