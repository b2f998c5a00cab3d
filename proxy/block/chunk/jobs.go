package chunk

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// copyBytes is the most that one request of Copy reads or writes.
const copyBytes = 1 << 20

// Copy copies the allocated chunks in a range of a clone from its source. It returns how many chunks that were.
func (c *Client) Copy(ctx context.Context, clone *control.Device, offset, length int64) (chunks int, err error) {
	var indices []uint32
	for size, i := int64(clone.ChunkSize), offset/int64(clone.ChunkSize); i*size < offset+length; i++ {
		indices = append(indices, uint32(i))
	}
	return c.CopyChunks(ctx, clone, indices)
}

// CopyChunks is Copy for the chunks with some indices.
func (c *Client) CopyChunks(ctx context.Context, clone *control.Device, indices []uint32) (chunks int, err error) {
	from, err := c.State.View().DeviceByID(clone.Source.Device)
	if err != nil {
		return 0, err
	}
	source := c.OpenSnapshot(from, &control.DeviceSnapshot{Layer: clone.Source.Layer})
	var ops []op
	for _, i := range indices {
		if length := min(source.chunkSize, clone.Size-int64(i)*source.chunkSize); length > 0 { // the source may have grown
			ops = append(ops, op{Chunk: i, Length: uint32(length)})
		}
	}
	if len(ops) == 0 {
		return 0, nil
	}
	if err := source.run(ctx, verbProbe, ops); err != nil {
		return 0, err
	}
	ops = slices.DeleteFunc(ops, func(o op) bool { return !o.allocated })
	var buffer []byte
	for batch := range slices.Chunk(ops, copyBytes/clone.ChunkSize) {
		if buffer == nil {
			buffer = make([]byte, copyBytes)
		}
		for i := range batch {
			batch[i].into = buffer[i*clone.ChunkSize:][:batch[i].Length]
		}
		if err := source.run(ctx, verbRead, batch); err != nil {
			return 0, err
		}
		for i := range batch {
			batch[i].Patches, batch[i].into = []patch{{Data: batch[i].into}}, nil
		}
		if err := c.run(ctx, cloning{fixed{clone}, c}, request{Verb: verbWrite, Ops: batch}); err != nil {
			return 0, err
		}
	}
	return len(ops), nil
}

// Unlisted returns the chunks of a clone's source that a listing may miss, because a write of them is running or was
// interrupted. The targets that answer admit no further write to the snapshot.
func (c *Client) Unlisted(ctx context.Context, clone *control.Device) (iter.Seq[uint32], error) {
	from, err := c.State.View().DeviceByID(clone.Source.Device)
	if err != nil {
		return nil, err
	}
	source := &Disk{client: c, history: new(history)}
	flow.All(flow.Unlimited, c.State.Map().Targets(), func(_ int, n *cmap.Node) {
		if !n.Still() {
			source.ask(ctx, from, n.ID) // what a silent target has begun is not acknowledged, or is listed
		}
	})
	return func(yield func(uint32) bool) {
		for _, class := range source.history.doubts.all() {
			for i := int64(class); i*int64(clone.ChunkSize) < clone.Size; i += classes {
				if !yield(uint32(i)) {
					return
				}
			}
		}
	}, nil
}

// cloning is the authority to fill a clone. It ends with the token that the clone was created with.
type cloning struct {
	fixed
	client *Client
}

func (c cloning) current(context.Context) (*control.Device, error) {
	if d, err := c.client.State.View().DeviceByID(c.device.ID); err != nil || d.Token != c.device.Token {
		return nil, ais.NounErrorf(ais.Precondition, control.NounDevice, "device %q is no longer being cloned", c.device.Name)
	}
	return c.device, nil
}

// Trim deletes the layers of some chunks that neither the device nor a snapshot reads, and all layers if the device is
// being removed.
func (c *Client) Trim(ctx context.Context, d *control.Device, keys []string) error {
	ops := make([]op, len(keys))
	for i, key := range keys {
		chunk, err := chunkOf(key)
		if err != nil {
			return fmt.Errorf("device %q: %w", d.Name, err)
		}
		ops[i].Chunk = chunk
	}
	if len(ops) == 0 {
		return nil
	}
	return c.run(ctx, fixed{d}, request{Verb: verbTrim, Ops: ops})
}
