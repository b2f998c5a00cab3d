package chunk

import (
	"context"
	"strconv"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/block/scsi"
)

// allocatedMax is the length in bytes after which Extent stops following allocated chunks.
const allocatedMax = 4 << 20

// Disk is a device during one period of ownership, or a snapshot. It implements scsi.Device.
type Disk struct {
	client    *Client
	by        authority
	base      request // what all requests share
	chunkSize int64
	info      scsi.Info
	merger    merger
	// The owner's snapshots share these with the device. Any other has no owner and has heard no target, so it never lists.
	owner   *ownership
	history *history
}

// Open returns a device that this node owns. Its calls fail with scsi.ErrGone once another claim has been applied.
// The caller must cancel the contexts of all calls before it claims the device again.
func (c *Client) Open(d *control.Device) *Disk {
	owner := &ownership{client: c, id: d.ID, owner: d.Owner}
	return &Disk{client: c, by: owner, owner: owner, history: new(history), chunkSize: int64(d.ChunkSize),
		info: scsi.Info{Size: d.Size, ChunkSize: d.ChunkSize, Serial: d.Serial}}
}

// OpenSnapshot returns a snapshot, which any node may read.
func (c *Client) OpenSnapshot(d *control.Device, s *control.DeviceSnapshot) *Disk {
	return &Disk{client: c, by: fixed{d}, history: new(history), base: request{Frozen: true, Layer: s.Layer}, chunkSize: int64(d.ChunkSize),
		info: scsi.Info{Size: s.Size, ChunkSize: d.ChunkSize, Serial: d.Serial + "-" + strconv.FormatUint(s.Layer, 10), ReadOnly: true}}
}

// OpenSnapshot returns a snapshot of the device that k has opened. Its allocation status uses what the owner knows.
func (k *Disk) OpenSnapshot(d *control.Device, s *control.DeviceSnapshot) *Disk {
	snapshot := k.client.OpenSnapshot(d, s)
	snapshot.owner = k.owner
	snapshot.history = k.history
	return snapshot
}

// Info implements scsi.Device.
func (k *Disk) Info() scsi.Info {
	info := k.info
	if own, ok := k.by.(*ownership); ok {
		if d, err := k.client.State.View().DeviceByID(own.id); err == nil {
			info.Size = d.Size
		}
	}
	return info
}

// split returns one op for each chunk of a range.
func (k *Disk) split(offset, length int64) []op {
	ops := make([]op, 0, (offset+length-1)/k.chunkSize-offset/k.chunkSize+1)
	for length > 0 {
		within := offset % k.chunkSize
		n := min(length, k.chunkSize-within)
		ops = append(ops, op{Chunk: uint32(offset / k.chunkSize), Offset: uint32(within), Length: uint32(n)})
		offset, length = offset+n, length-n
	}
	return ops
}

func (k *Disk) run(ctx context.Context, v verb, ops []op) error {
	r := k.base
	r.Verb, r.Ops = v, ops
	return k.send(ctx, r)
}

// write leaves the chunks in doubt unless it succeeds.
func (k *Disk) write(ctx context.Context, ops []op) error {
	for i := range ops {
		k.history.doubts.add(ops[i].Chunk, +1)
	}
	if err := k.run(ctx, verbWrite, ops); err != nil {
		return err
	}
	for i := range ops {
		k.history.doubts.add(ops[i].Chunk, -1)
	}
	return nil
}

func (k *Disk) send(ctx context.Context, r request) error {
	if len(r.Ops) == 0 {
		return nil
	}
	err := k.client.run(ctx, k.by, r)
	switch {
	case ais.NounOf(err) == ais.NounLost:
		return ais.Errorf(ais.Corrupt, "%w", err)
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == control.NounDevice:
		return scsi.ErrGone
	}
	return err
}

// Read implements scsi.Device.
func (k *Disk) Read(ctx context.Context, offset int64, p []byte) error {
	ops := k.split(offset, int64(len(p)))
	for i := range ops {
		ops[i].into, p = p[:ops[i].Length], p[ops[i].Length:]
	}
	return k.run(ctx, verbRead, ops)
}

// Write implements scsi.Device.
func (k *Disk) Write(ctx context.Context, offset int64, p []byte) error {
	ops := k.split(offset, int64(len(p)))
	patches := make([]patch, len(ops))
	for i := range ops {
		patches[i], p = patch{Offset: ops[i].Offset, Data: p[:ops[i].Length]}, p[ops[i].Length:]
		ops[i].Patches = patches[i : i+1]
	}
	if len(ops) > 1 || int64(ops[0].Length) == k.chunkSize {
		return k.write(ctx, ops)
	}
	return k.merger.write(ops[0].Chunk, patches, func(merged []patch) error {
		ops[0].Patches = merged
		return k.write(ctx, ops)
	})
}

// Discard implements scsi.Device.
func (k *Disk) Discard(ctx context.Context, offset, length int64) error {
	d, err := k.by.current(ctx)
	if err != nil {
		return err
	}
	var ops []op
	for s := k.scan(offset, length); !s.done(); {
		ops = append(ops, s.next(ctx, true)...)
	}
	state := k.client.State
	isCertain := k.history.certain(state.Map(), func(chunk uint32) ais.Slot { return state.Slot(d.ID, keyOf(chunk)) })
	batches := map[bool][]op{}
	for _, o := range ops {
		certain := isCertain(o.Chunk)
		batches[certain] = append(batches[certain], o)
	}
	for _, certain := range []bool{true, false} {
		r := k.base
		r.Verb, r.Ops, r.Certain = verbDiscard, batches[certain], certain
		if err := k.send(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// Extent implements scsi.Device. It probes growing batches of chunks, so a short extent is cheap. QEMU asks before
// large reads, so an allocated extent ends early. Only a hole that outlasts the first batch is worth a listing.
// A hole ends early too, once it has taken as many probes as the longest discard.
func (k *Disk) Extent(ctx context.Context, offset, length int64) (n int64, allocated bool, err error) {
	probes := scsi.MaxDiscard / k.chunkSize // that are left
	for s := k.scan(offset, length); !s.done() && probes > 0 && (!allocated || n < allocatedMax); n = s.offset - offset {
		ops := s.next(ctx, n > 0 && !allocated)
		probes -= int64(len(ops))
		if err := k.run(ctx, verbProbe, ops); err != nil {
			return 0, false, err
		}
		if n == 0 {
			allocated = ops[0].allocated
		}
		for i := range ops {
			if ops[i].allocated != allocated {
				return int64(ops[i].Chunk)*k.chunkSize - offset, allocated, nil
			}
		}
	}
	return n, allocated, nil
}

// ownership is the authority of a device's owner, from one claim to the next.
type ownership struct {
	client   *Client
	id       ais.BucketID
	owner    control.DeviceOwner
	renewing sync.Mutex
}

func (o *ownership) current(ctx context.Context) (*control.Device, error) {
	d, err := o.client.State.View().DeviceByID(o.id)
	if err != nil || d.Owner != o.owner || ctx.Err() != nil {
		return nil, scsi.ErrGone
	}
	return d, nil
}

func (o *ownership) revoke(ctx context.Context, token ais.ControlIndex) error {
	o.renewing.Lock()
	defer o.renewing.Unlock()
	for {
		d, err := o.current(ctx)
		if err != nil || d.Token > token {
			return err
		}
		if _, _, err := o.client.State.Propose(ctx, control.DeviceClaim{ID: o.id, Token: token, Node: o.owner.Node, Epoch: o.owner.Epoch, Renew: true}); err == nil {
			o.client.Renewals.Add(1)
			continue
		}
		_ = flow.Sleep(ctx, pauseMax)
	}
}

// fixed is the authority of requests that are harmless if they arrive late: reads of a snapshot, trims, and the writes
// of a clone, which always store the same bytes.
type fixed struct{ device *control.Device }

func (f fixed) current(context.Context) (*control.Device, error) { return f.device, nil }

func (fixed) revoke(context.Context, ais.ControlIndex) error { return nil }
