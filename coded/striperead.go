package coded

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/internal/redundancy/stripe"
	"github.com/ais/ais/shard"
)

// readStripe reads a range of a stripe, with one read of each shard that it needs.
func readStripe(ctx context.Context, s *Sets, v ais.VolumeID, p []byte, off int64, raw bool) error {
	if off -= shard.HeaderSize; off < 0 {
		return ais.Errorf(ais.Invalid, "stripe %s has no header", v)
	}
	set, _ := v.Shard()
	data, parity, _ := set.Shape()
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
	from, to := width.Before(data-1, off), width.Before(0, end) // of all shards together
	shards, sources := make([][]byte, data+parity), sources(s, set, raw && len(p) > bulkFrom)
	computed := slices.Max(sources) >= data
	for i := range shards {
		if i < data || slices.Contains(sources, i) {
			shards[i] = bufpool.Get(int(to - from))[:0]
			defer bufpool.Put(shards[i])
		}
	}
	err := atOnce(data, func(turn int) error {
		i, start, stop := sources[turn], from, to
		if shards[i] = shards[i][:to-from]; !computed {
			start, stop = width.Before(i, off), width.Before(i, end)
		}
		return s.readShard(ctx, set.Volume(i), shards[i][start-from:stop-from], shard.HeaderSize+start, raw)
	})
	if err == nil && computed {
		err = computeData(s, shards, data)
	}
	for i := 0; i < data && err == nil; i++ {
		rest := shards[i][width.Before(i, off)-from:]
		for piece := range width.Pieces(i, p, off) {
			rest = rest[copy(piece, rest):]
		}
	}
	return err
}

// sources returns the data shards of a set. With near, parity shards on this node replace those on others: computing
// a range costs less than fetching it.
func sources(s *Sets, set ais.SetID, near bool) []int {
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

// computeData fills the data shards that are empty.
func computeData(s *Sets, shards [][]byte, data int) error {
	code, err := s.code(data, len(shards)-data)
	if err != nil {
		return err
	}
	if err := code.ReconstructData(shards); err != nil {
		return ais.Errorf(ais.Internal, "reconstruct a stripe: %w", err)
	}
	return nil
}
