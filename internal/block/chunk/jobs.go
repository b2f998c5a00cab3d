package chunk

import (
	"context"
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// copyBytes is the most that one request of Copy reads or writes.
const copyBytes = 1 << 20

// Copy copies the allocated chunks in a range of a clone from its source. It returns how many chunks that were.
func (c *Client) Copy(ctx context.Context, clone *control.Device, offset, length int64) (chunks int, err error) {
	from, err := c.State.View().DeviceByID(clone.Source.Device)
	if err != nil {
		return 0, err
	}
	source := c.OpenSnapshot(from, &control.DeviceSnapshot{Layer: clone.Source.Layer})
	ops := source.split(offset, length)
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
		chunk, err := strconv.ParseUint(key, 16, 32)
		if err != nil {
			return ais.Errorf(ais.Invalid, "device %q has an object %.100q that is not a chunk", d.Name, key)
		}
		ops[i].Chunk = uint32(chunk)
	}
	if len(ops) == 0 {
		return nil
	}
	return c.run(ctx, fixed{d}, request{Verb: verbTrim, Ops: ops})
}
