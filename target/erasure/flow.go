package erasure

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	parallel "github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/compress"
)

// flow brings bodies of shards from where they are read to where they are written, window by window. Reading some, making another of
// what was read and writing one go on at once.
type flow struct {
	size  int64 // of each body
	width int   // shards of a window
	// read fills the window at an offset of the bodies. make, if there is one, computes what is missing.
	read func(ctx context.Context, w *window) error
	make func(w *window) error
	// sinks take shards of each window, by their number; nil: nobody wants that one.
	sinks []sink
	// wrote, if there is one, hears of each window that was written.
	wrote func(ctx context.Context, w *window) error
	// checksum, if there is one, returns what the holder of a shard must have received. It is called after the last window.
	checksum func(shard int) (uint64, error)
	// memory bounds the windows of all flows that share it.
	memory *quota
}

// window is the same range of some shards. The sinks take its buffers over.
type window struct {
	off     int64 // in the bodies
	size    int
	shards  [][]byte
	began   time.Time     // to be read
	release func()        // gives back its part of flow.memory
	come    chan struct{} // closed when it is read, or that has failed
}

const (
	windowMost    = 1 << 20  // bytes of a shard in one window
	flowMost      = 48 << 20 // bytes of all windows of the flows that share their memory
	windowsAtOnce = 3
)

// memoryUnit is the unit of flow.memory, in bytes.
const memoryUnit = 256 << 10

func newFlowMemory() *quota { return newQuota(flowMost / memoryUnit) }

// windowSize is how many bytes of each shard a window of so many has: whole blocks.
func windowSize(width int) int64 {
	return max(min(windowMost, flowMost/windowsAtOnce/int64(width)/shard.BlockSize*shard.BlockSize), shard.BlockSize)
}

// step divides the bodies into windows of about equal size. A tiny last one would be read with a seek of its own.
func (f *flow) step() int64 {
	windows := (f.size-1)/windowSize(f.width) + 1
	return ((f.size-1)/(windows*shard.BlockSize) + 1) * shard.BlockSize
}

// run ends when all sinks have their shards for good, or something has failed: then none is finished, or some are.
func (f *flow) run(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	free, full, made := make(chan *window, windowsAtOnce), make(chan *window, windowsAtOnce), make(chan *window, windowsAtOnce)
	for range windowsAtOnce {
		w := &window{shards: make([][]byte, f.width), release: func() {}}
		defer func() { w.release() }()
		free <- w
	}
	var running sync.WaitGroup
	running.Go(func() {
		defer close(full)
		step := f.step()
		for off := int64(0); off < f.size; off += step {
			select {
			case w := <-free:
				w.off, w.size, w.come = off, int(min(step, f.size-off)), make(chan struct{})
				clear(w.shards)
				release, err := f.memory.take(ctx, (w.size*f.width+memoryUnit-1)/memoryUnit)
				if err != nil {
					return
				}
				w.release = release
				w.began = time.Now()
				running.Go(func() { // beside the windows before it
					defer close(w.come)
					if err := f.read(ctx, w); err != nil {
						cancel(err)
					}
				})
				full <- w
			case <-ctx.Done():
				return
			}
		}
	})
	running.Go(func() {
		defer close(made)
		for w := range full {
			if <-w.come; ctx.Err() != nil {
				return
			}
			if f.make != nil {
				if err := f.make(w); err != nil {
					cancel(err)
					return
				}
			}
			made <- w
		}
	})
	for w := range made {
		err := f.each(func(i int, to sink) error { return to.Write(ctx, w.shards[i]) })
		w.release()
		if err == nil && f.wrote != nil {
			err = f.wrote(ctx, w)
		}
		if err != nil {
			cancel(err)
			break
		}
		free <- w
	}
	running.Wait()
	if ctx.Err() != nil {
		return endedBy(ctx)
	}
	return f.each(func(i int, to sink) error {
		if f.checksum != nil {
			sum, err := f.checksum(i)
			if err != nil {
				return err
			}
			to.Expect(sum)
		}
		return to.Finish(ctx)
	})
}

// endedBy is why a context has ended.
func endedBy(ctx context.Context) error {
	cause := context.Cause(ctx)
	if _, ok := errors.AsType[*ais.Error](cause); ok {
		return cause
	}
	return ais.Errorf(ais.Canceled, "%w", cause)
}

// each does something with all sinks at once.
func (f *flow) each(do func(int, sink) error) error {
	return atOnce(len(f.sinks), func(i int) error {
		if f.sinks[i] == nil {
			return nil
		}
		return do(i, f.sinks[i])
	})
}

// atOnce does n things at once, and gives all errors.
func atOnce(n int, do func(i int) error) error {
	return errors.Join(parallel.Map(n, n, do)...)
}

// sink takes the body of a shard, in order, on its way to where it is to lie. Finish gives nil when it is there for good; Abort gives up
// what is not, and does nothing afterwards. Write takes p over, and may give it to bufpool.
type sink interface {
	Write(ctx context.Context, p []byte) error
	Expect(checksum uint64) // see shard.Writer.Expect
	Finish(ctx context.Context) error
	Abort()
}

// open begins to write a shard to a node.
func (s *Sets) open(ctx context.Context, to ais.NodeID, o order) (sink, error) {
	if to == s.opt.Self {
		w, err := s.create(disktime.Of(ctx), o)
		if err != nil {
			return nil, ais.Errorf(ais.KindOf(err), "node %v: shard %s: %w", to, o.volume, err)
		}
		return w, nil
	}
	return s.openThere(ctx, to, o, compress.Requested(ctx))
}

// moving returns the context for moving or rebuilding shards.
func (s *Sets) moving(ctx context.Context) context.Context {
	if s.opt.Compress != nil && s.opt.Compress() {
		return compress.Request(ctx)
	}
	return ctx
}
