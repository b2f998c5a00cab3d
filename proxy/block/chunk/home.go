package chunk

import (
	"context"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target"
)

// nounToken marks the refusal of an outdated token.
const nounToken ais.Noun = "token"

const (
	requestBytesMax = 2 << 20
	requestsMax     = 2048 // from other nodes at once; one more is retried by its sender
	opsMax          = 8192 // the chunks of the longest discard
	// workers is how many chunks wait for their disks at once, beside one for each request.
	workers = 256
	// readRun is how many chunks one goroutine reads in a row. A cached read takes less time than waking a worker.
	readRun = 16
	// reachMax is how long a request waits for this node to apply the control state that its sender has.
	reachMax = 2 * time.Second
)

// Key is a locked chunk. *target.Held is one.
type Key interface {
	Settled() bool
	InSync() bool
	Top() (target.Layer, bool, error)
	Layers() ([]target.Layer, error)
	Read(ctx context.Context, atMost uint64, use func([]byte)) error
	Put(ctx context.Context, number uint64, content []byte) error
	Delete(ctx context.Context, number uint64) error
}

// Store calls use with a key locked, as target.Target.Hold does.
type Store func(ctx context.Context, b *ais.Bucket, key string, use func(Key) error) error

// OnTarget returns the store of a node's target. open fails until the disks are open and checked.
func OnTarget(open func() (*target.Target, error)) Store {
	return func(ctx context.Context, b *ais.Bucket, key string, use func(Key) error) error {
		t, err := open()
		if err != nil {
			return ais.Errorf(ais.Unavailable, "%w", err)
		}
		return t.Hold(ctx, b, key, func(h *target.Held) error { return use(h) })
	}
}

// Home serves the chunks that this node is the home of.
type Home struct {
	state   *nodestate.State
	store   Store
	work    chan func() // unbuffered: a send succeeds only if a worker is idle
	buffers sync.Pool   // *[control.ChunkSizeMax]byte

	tookOver   func(ais.MapVersion) bool
	reconciled atomic.Bool // see awaitReconciled
	doubts     sync.Map    // *doubts by device
}

// NewHome returns a home. Until Run is called it works on one chunk of a request at a time. tookOver reports
// whether the target serves all its slots under a map.
func NewHome(state *nodestate.State, store Store, tookOver func(ais.MapVersion) bool) *Home {
	h := &Home{state: state, store: store, tookOver: tookOver, work: make(chan func())}
	h.buffers.New = func() any { return new([control.ChunkSizeMax]byte) }
	return h
}

// Run runs the workers until ctx ends. They start with the cluster's first device.
func (h *Home) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { h.awaitReconciled(ctx) })
	if h.state.Await(ctx, func(v *control.View) bool { return len(v.Devices()) > 0 }) != nil {
		<-ctx.Done()
		return nil
	}
	stop := make(chan struct{})
	for range workers {
		running.Go(func() {
			for {
				select {
				case do := <-h.work:
					do()
				case <-stop:
					return
				}
			}
		})
	}
	<-ctx.Done()
	close(stop)
	return nil
}

// Serve adds the routes that other nodes call.
func (h *Home) Serve(m *transport.Mux) {
	h.state.Handle(m, doubtsCall.Handle(h.serveDoubts), chunksCall.Handle(h.serve))
}

func (h *Home) serve(ctx context.Context, _ ais.NodeID, q pooledRequest) (pooledReply, error) {
	r := q.request
	var total int64
	for i := range r.Ops {
		total += int64(r.Ops[i].Length)
	}
	if len(r.Ops) > opsMax || r.Verb == verbRead && total > requestBytesMax {
		return pooledReply{}, ais.Errorf(ais.Invalid, "a request for %d chunks and %d bytes is too large", len(r.Ops), total)
	}
	var content []byte
	if r.Verb == verbRead {
		content = bufpool.Get(int(total))
		room := content
		for i := range r.Ops {
			o := &r.Ops[i]
			o.into, room = room[:o.Length], room[o.Length:]
		}
	}
	h.do(ctx, &r)
	results := make([]result, len(r.Ops))
	for i := range r.Ops {
		switch o := &r.Ops[i]; {
		case o.err != nil:
			results[i] = result{Kind: uint8(ais.KindOf(o.err)), Noun: string(ais.NounOf(o.err)), Message: "chunk " + keyOf(o.Chunk) + ": " + o.err.Error()}
		case o.allocated:
			results[i] = result{Allocated: true, Data: o.into}
		}
	}
	return pooledReply{reply{results}, content}, nil
}

// do works on all chunks of a request and leaves the outcomes in its ops.
func (h *Home) do(ctx context.Context, r *request) {
	if len(r.Ops) == 0 {
		return
	}
	b, err := h.bucket(ctx, r)
	if err == nil {
		h.each(r, func(o *op) { o.err = h.one(ctx, b, r, o) })
		err = h.state.Lease() // without it, another node may have been the home meanwhile
	}
	for i := 0; err != nil && i < len(r.Ops); i++ {
		r.Ops[i].err = err
	}
}

func (h *Home) bucket(ctx context.Context, r *request) (*ais.Bucket, error) {
	if index := ais.ControlIndex(r.Index); h.state.View().Index() < index {
		ctx, cancel := context.WithTimeout(ctx, reachMax)
		defer cancel()
		if err := h.state.Reach(ctx, index); err != nil {
			return nil, ais.Errorf(ais.Unavailable, "node %s has not applied control index %d: %w", h.state.Self(), index, err)
		}
	}
	return bucketOf(h.state, ais.BucketID(r.Device))
}

func bucketOf(state *nodestate.State, device ais.BucketID) (*ais.Bucket, error) {
	b, ok := state.BucketByID(device)
	if !ok || !control.IsDeviceBucket(b.Name) {
		return nil, ais.NounErrorf(ais.NotFound, control.NounDevice, "the device no longer exists")
	}
	return b, nil
}

// each calls do for every op, on the calling goroutine and on as many idle workers as are of use.
func (h *Home) each(r *request, do func(*op)) {
	run := 1
	if r.Verb == verbRead || r.Verb == verbProbe {
		run = readRun
	}
	if len(r.Ops) <= run {
		for i := range r.Ops {
			do(&r.Ops[i])
		}
		return
	}
	var next atomic.Int64
	var helping sync.WaitGroup
	step := func() bool {
		first := int(next.Add(int64(run))) - run
		for i := first; i < min(first+run, len(r.Ops)); i++ {
			do(&r.Ops[i])
		}
		return first+run < len(r.Ops)
	}
	help := func() {
		defer helping.Done()
		for step() {
		}
	}
	for hired, more := 0, true; more; more = step() {
		for idle := true; idle && hired+1 < (len(r.Ops)-int(next.Load())+run-1)/run; {
			helping.Add(1)
			select {
			case h.work <- help:
				hired++
			default:
				helping.Done()
				idle = false
			}
		}
	}
	helping.Wait()
}

// one locks a chunk for each step of an op. A step changes at most one layer.
func (h *Home) one(ctx context.Context, b *ais.Bucket, r *request, o *op) error {
	key, failed := keyOf(o.Chunk), false
	if r.Verb == verbDiscard {
		ctx = space.Raise(ctx, space.Reclaim)
	}
	if r.Verb == verbWrite {
		doubts := h.doubtsOf(r.Device)
		doubts.add(o.Chunk, +1) // before the token is checked
		defer func() {
			if !failed {
				doubts.add(o.Chunk, -1)
			}
		}()
	}
	for verb := r.Verb; verb != 0; {
		step := verb
		err := h.store(ctx, b, key, func(k Key) error {
			d, err := h.admit(r, o)
			if err == nil {
				verb, err = h.step(ctx, k, d, r, step, o)
				failed = failed || err != nil
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// admit is the fence. It runs with the chunk locked, so a request with an outdated token either precedes every request
// with a newer one on this chunk, or is refused.
func (h *Home) admit(r *request, o *op) (*control.Device, error) {
	d, err := h.state.Applied().DeviceByID(ais.BucketID(r.Device))
	if err != nil {
		return nil, err
	}
	within := uint64(o.Offset)+uint64(o.Length) <= uint64(d.ChunkSize)
	for _, p := range o.Patches {
		within = within && int(p.Offset)+len(p.Data) <= d.ChunkSize
	}
	switch {
	case !within || r.Frozen && r.Verb != verbRead && r.Verb != verbProbe:
		return nil, ais.Errorf(ais.Invalid, "invalid request for a chunk of device %q", d.Name)
	case r.Verb == verbTrim:
		return d, nil
	case r.Frozen && !d.HasSnapshotIn(r.Layer, r.Layer+1):
		return nil, ais.NounErrorf(ais.NotFound, control.NounDevice, "the snapshot no longer exists")
	case !r.Frozen && uint64(d.Token) != r.Token:
		return nil, ais.NounErrorf(ais.StaleMap, nounToken, "device %q has a newer token", d.Name)
	case d.Offline != "":
		return nil, ais.NounErrorf(ais.Corrupt, control.NounDevice, "device %q is offline: %s", d.Name, d.Offline)
	}
	return d, nil
}

// keyOf returns the key of a chunk. Keys sort as their indices do.
func keyOf(chunk uint32) string {
	const digits = "0123456789abcdef"
	var key [8]byte
	for i := range key {
		key[i] = digits[chunk>>(28-4*i)&15]
	}
	return string(key[:])
}

// chunkOf is the inverse of keyOf.
func chunkOf(key string) (uint32, error) {
	chunk, err := strconv.ParseUint(key, 16, 32)
	if err != nil {
		return 0, ais.Errorf(ais.Invalid, "the object %.100q is not a chunk", key)
	}
	return uint32(chunk), nil
}
