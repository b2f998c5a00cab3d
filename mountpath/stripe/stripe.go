package stripe

import (
	"iter"
	"slices"

	"github.com/ais/ais"
)

const (
	// Block is how many bytes go to one data shard before the next has its turn.
	Block = ais.BlockSize

	page   = 4096              // the body of a shard is a multiple of it
	number = ais.ShardsMax - 1 // in the volume id, in place of a shard's
)

// Of returns the volume id of a set's stripe. A set whose shards use all numbers has none.
func Of(set ais.SetID) (v ais.VolumeID, ok bool) {
	data, parity, ok := set.Shape()
	return set.Volume(number), ok && data+parity <= number
}

// Is reports whether a volume id is that of a stripe.
func Is(v ais.VolumeID) bool {
	set, _ := v.Shard()
	id, ok := Of(set)
	return ok && id == v
}

// Volumes returns the ids under which a set may hold records: its data shards, or else its stripe.
func Volumes(set ais.SetID) []ais.VolumeID {
	data, _, _ := set.Shape()
	all := make([]ais.VolumeID, data, data+1)
	for i := range all {
		all[i] = set.Volume(i)
	}
	if v, ok := Of(set); ok {
		all = append(all, v)
	}
	return all
}

// Width is the number of data shards of a stripe. The offsets of its methods do not include the header of a file.
type Width int

// Before returns how many of the stripe's first n bytes are in a shard.
func (w Width) Before(shard int, n int64) int64 {
	row := int64(w) * Block
	return n/row*Block + min(max(n%row-int64(shard)*Block, 0), Block)
}

// Body returns the size of each shard's body for a stripe of n bytes.
func (w Width) Body(n int64) int64 { return (w.Before(0, n) + page - 1) / page * page }

// Pieces returns the parts of p, which begins at an offset of the stripe, that are in a shard. There they are adjacent,
// from Before(shard, off) on.
func (w Width) Pieces(shard int, p []byte, off int64) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		row := int(w) * Block
		for at := shard*Block - int(off%int64(row)); at < len(p); at += row {
			if at+Block > 0 && !yield(p[max(at, 0):min(at+Block, len(p))]) {
				return
			}
		}
	}
}

// Offset returns the offset in the stripe of a byte of a data shard.
func (w Width) Offset(shard int, at int64) int64 {
	return (at/Block*int64(w)+int64(shard))*Block + at%Block
}

// Cuts divides the part of the shards that holds a range of the stripe, and returns the offsets in ascending order.
// Between two of them, the bytes of a shard are adjacent in the stripe, and all inside or all outside the range.
func (w Width) Cuts(off, end int64) []int64 {
	from, to, row := w.Before(int(w)-1, off), w.Before(0, end), int64(w)*Block
	cuts := []int64{from, to, off/row*Block + off%Block, end/row*Block + end%Block}
	for at := from/Block*Block + Block; at < to; at += Block {
		cuts = append(cuts, at)
	}
	slices.Sort(cuts)
	return slices.DeleteFunc(slices.Compact(cuts), func(at int64) bool { return at < from || at > to })
}
