package chunk

import (
	"bytes"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target"
)

// step applies a verb to a locked chunk. It returns the verb of the next step, or 0 if the op is done.
func (h *Home) step(ctx context.Context, k Key, d *control.Device, r *request, v verb, o *op) (next verb, err error) {
	atMost := uint64(target.TopLayer)
	if r.Frozen {
		atMost = r.Layer
	}
	switch v {
	case verbRead:
		return 0, read(ctx, k, d, atMost, o)
	case verbProbe:
		l, _, err := visible(k, d, atMost)
		o.allocated = l.Size > 0
		return 0, err
	case verbWrite:
		return h.write(ctx, k, d, o.Patches)
	case verbDiscard:
		if zeros, err := zerosFrom(k, d, o.Offset, r.Certain); err != nil || zeros {
			return 0, err
		}
		if int(o.Length) == d.ChunkSize {
			return discard(ctx, k, d)
		}
		return h.zero(ctx, k, d, o)
	case verbTrim:
		return trim(ctx, k, d)
	}
	return 0, ais.Errorf(ais.Invalid, "unknown chunk operation %d", v)
}

func read(ctx context.Context, k Key, d *control.Device, atMost uint64, o *op) error {
	n := 0
	err := readVisible(ctx, k, d, atMost, func(content []byte) { n = copy(o.into, content[min(int(o.Offset), len(content)):]) })
	clear(o.into[n:])
	o.allocated = n > 0
	return err
}

// visible returns the layer that the device or snapshot with the newest layer atMost reads, and false if there is none.
func visible(k Key, d *control.Device, atMost uint64) (target.Layer, bool, error) {
	top, ok, err := k.Top()
	if err != nil || !ok || d.Includes(atMost, top.Number) {
		return top, ok, err
	}
	layers, err := k.Layers()
	if i := newestIncluded(layers, d, atMost); i >= 0 {
		return layers[i], true, err
	}
	return target.Layer{}, false, err
}

func newestIncluded(layers []target.Layer, d *control.Device, atMost uint64) int {
	return slices.IndexFunc(layers, func(l target.Layer) bool { return d.Includes(atMost, l.Number) })
}

// readVisible is Key.Read without the layers that a rollback has abandoned.
func readVisible(ctx context.Context, k Key, d *control.Device, atMost uint64, use func([]byte)) error {
	if len(d.Branches) == 0 {
		return k.Read(ctx, atMost, use)
	}
	l, ok, err := visible(k, d, atMost)
	if err != nil || !ok {
		return err
	}
	return k.Read(ctx, l.Number, use)
}

// write applies patches to the newest layer and stores the result as the device's current layer.
func (h *Home) write(ctx context.Context, k Key, d *control.Device, patches []patch) (verb, error) {
	if len(patches) == 1 && len(patches[0].Data) == d.ChunkSize {
		return put(ctx, k, d, patches[0].Data)
	}
	return h.modify(ctx, k, d, func(content []byte) []byte {
		for _, p := range patches {
			if old, end := len(content), int(p.Offset)+len(p.Data); end > old {
				content = content[:end]
				clear(content[old:])
			}
			copy(content[p.Offset:], p.Data)
		}
		return content
	})
}

// zerosFrom reports whether a chunk reads as zeros from an offset on, and no record of an absent node can change that.
func zerosFrom(k Key, d *control.Device, offset uint32, certain bool) (bool, error) {
	top, _, err := visible(k, d, target.TopLayer)
	return top.Size <= int64(offset) && (k.Settled() || certain && k.InSync()), err
}

// zero discards a part of a chunk.
func (h *Home) zero(ctx context.Context, k Key, d *control.Device, o *op) (verb, error) {
	return h.modify(ctx, k, d, func(content []byte) []byte {
		clear(content[min(int(o.Offset), len(content)):min(int(o.Offset+o.Length), len(content))])
		return bytes.TrimRight(content, "\x00")
	})
}

// modify stores what change makes of the chunk's content. The slice that change gets has room for a whole chunk.
func (h *Home) modify(ctx context.Context, k Key, d *control.Device, change func([]byte) []byte) (verb, error) {
	buffer := h.buffers.Get().(*[control.ChunkSizeMax]byte)
	defer h.buffers.Put(buffer)
	n := 0
	if err := readVisible(ctx, k, d, target.TopLayer, func(content []byte) { n = copy(buffer[:], content) }); err != nil {
		return 0, err
	}
	return put(ctx, k, d, change(buffer[:n]))
}

// put stores the current layer. It asks for a trim if that hides a layer which no snapshot reads.
func put(ctx context.Context, k Key, d *control.Device, content []byte) (next verb, err error) {
	if d.Layer > 0 {
		top, ok, err := visible(k, d, target.TopLayer)
		if err != nil {
			return 0, err
		}
		// A snapshot on another branch may read a newer layer instead, which only trim can tell.
		if ok && top.Number < d.Layer && (len(d.Branches) > 0 || !d.HasSnapshotIn(top.Number, d.Layer)) {
			next = verbTrim
		}
	}
	return next, k.Put(ctx, d.Layer, content)
}

// discard makes a whole chunk read as zeros. It prefers tombstones, which do not stay.
func discard(ctx context.Context, k Key, d *control.Device) (verb, error) {
	switch {
	case d.Layer == 0:
		return 0, k.Delete(ctx, 0)
	case !k.Settled():
		return put(ctx, k, d, nil) // an empty layer also hides what a node that is away has
	}
	layers, err := k.Layers()
	if err != nil {
		return 0, err
	}
	oldest := layers[len(layers)-1].Number
	if d.HasSnapshotIn(oldest, d.Layer) {
		return put(ctx, k, d, nil)
	}
	return verbDiscard, k.Delete(ctx, oldest) // oldest first: deleting the top would expose the layer below
}

// trim deletes one layer whose absence changes neither the device nor a snapshot.
func trim(ctx context.Context, k Key, d *control.Device) (verb, error) {
	layers, err := k.Layers()
	if err != nil {
		return 0, err
	}
	tops := d.Tops()
	for i, l := range slices.Backward(layers) {
		unread := !slices.ContainsFunc(tops, func(top uint64) bool { return newestIncluded(layers, d, top) == i })
		hidesNothing := i == len(layers)-1 && l.Size == 0 && k.Settled()
		if d.State == control.DeviceRemoving || unread || hidesNothing {
			if len(layers) == 1 {
				return 0, k.Delete(ctx, l.Number)
			}
			return verbTrim, k.Delete(ctx, l.Number)
		}
	}
	return 0, nil
}
