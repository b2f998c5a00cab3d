package erasure

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/stripe"
)

// readStripe reads a range of a stripe, with one read of each shard that it needs.
func (s *Sets) readStripe(ctx context.Context, v ais.VolumeID, p []byte, off int64, raw bool) error {
	if off -= shard.HeaderSize; off < 0 {
		return ais.Errorf(ais.Invalid, "stripe %s has no header", v)
	}
	set, _ := v.Shard()
	data, _, _ := set.Shape()
	width, end := stripe.Width(data), off+int64(len(p))
	first := int(off / stripe.Block)
	if blocks := int((end+stripe.Block-1)/stripe.Block) - first; blocks <= data { // each in another shard
		return atOnce(blocks, func(turn int) (err error) {
			i := (first + turn) % data
			for piece := range width.Pieces(i, p, off) {
				err = s.readShard(ctx, set.Volume(i), piece, shard.HeaderSize+width.Before(i, off), raw)
			}
			return err
		})
	}
	sources := s.sources(set, raw && len(p) > bulkFrom)
	if slices.Max(sources) >= data {
		return s.computeStripe(ctx, set, sources, p, off, raw)
	}
	return atOnce(data, func(i int) error {
		return s.readPieces(ctx, set.Volume(i), slices.Collect(width.Pieces(i, p, off)), shard.HeaderSize+width.Before(i, off), raw)
	})
}

// computeStripe reads a range of a stripe from shards of which some are parity.
func (s *Sets) computeStripe(ctx context.Context, set ais.SetID, sources []int, p []byte, off int64, raw bool) error {
	data, parity, _ := set.Shape()
	code, err := s.code(data, parity)
	if err != nil {
		return err
	}
	width, end := stripe.Width(data), off+int64(len(p))
	from, to := width.Before(data-1, off), width.Before(0, end) // of all shards together
	cuts, shards := width.Cuts(off, end), make([][][]byte, data+parity)
	for i := range shards {
		if i >= data && !slices.Contains(sources, i) {
			continue
		}
		spare := bufpool.Get(int(to - from)) // for what is not part of p
		defer bufpool.Put(spare)
		for k, at := range cuts[:len(cuts)-1] {
			piece := spare[at-from : cuts[k+1]-from]
			if in := width.Offset(i, at) - off; i < data && in >= 0 && in < int64(len(p)) {
				piece = p[in:][:len(piece)]
			}
			shards[i] = append(shards[i], piece)
		}
	}
	err = atOnce(data, func(turn int) error {
		i := sources[turn]
		return s.readPieces(ctx, set.Volume(i), shards[i], shard.HeaderSize+from, raw)
	})
	if err != nil {
		return err
	}
	row := make([][]byte, len(shards))
	for k := range len(cuts) - 1 {
		for i, pieces := range shards {
			if slices.Contains(sources, i) {
				row[i] = pieces[k]
			} else if i < data {
				row[i] = pieces[k][:0] // it is computed in place
			}
		}
		if err := code.ReconstructData(row); err != nil {
			return ais.Errorf(ais.Internal, "reconstruct a stripe: %w", err)
		}
	}
	return nil
}

// sources returns the data shards of a set. With near, parity shards on this node replace those on others: computing
// a range costs less than fetching it.
func (s *Sets) sources(set ais.SetID, near bool) []int {
	data, parity, _ := set.Shape()
	here := uint32(0)
	if near {
		here = s.having([]ais.SetID{set})[0].whole
	}
	var local, remote []int
	for i := range data + parity {
		if here>>i&1 != 0 {
			local = append(local, i)
		} else {
			remote = append(remote, i)
		}
	}
	return append(local, remote...)[:data]
}
