package erasure

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/stripe"
)

// shardBytes is the next bytes of one shard of a stripe.
type shardBytes struct {
	bytes []byte      // from bufpool
	table shard.Table // of bytes, if the shard is stored on this node
}

// codeRows returns the next size bytes of each shard, which are made of the carry, p and then zeros.
//
// A row is one block of each shard. It is copied, coded and hashed before the next one, while it is still in the
// processor's cache: with 2+2 a row has 256 KiB, and all rows together up to 4 MiB.
func (w *StripeWriter) codeRows(p []byte, size int) ([]shardBytes, error) {
	shards := make([]shardBytes, len(w.here))
	for i := range shards {
		shards[i].bytes = bufpool.Get(size)
	}
	row := make([][]byte, len(shards))
	carry := w.carry
	for at := 0; at < size; at += stripe.Block {
		for i := range row {
			row[i] = shards[i].bytes[at:min(at+stripe.Block, size)]
		}
		for _, block := range row[:w.width] {
			carried := copy(block, carry)
			fresh := copy(block[carried:], p)
			clear(block[carried+fresh:])
			carry = carry[carried:]
			p = p[fresh:]
		}
		if err := w.code.Encode(row); err != nil {
			return nil, ais.Errorf(ais.Internal, "coded set %s: %w", w.set, err)
		}
		for i, block := range row {
			if w.here[i] {
				shards[i].table.Add(block)
			}
		}
	}
	return shards, nil
}

// writeTo is sink.Write for bytes of which some parts are plain.
func (b shardBytes) writeTo(ctx context.Context, to sink, plain []transport.Span) error {
	switch to := to.(type) {
	case *hereSink:
		return to.file.TakeHashed(b.bytes, b.table)
	case *thereSink:
		return to.write(ctx, b.bytes, plain)
	}
	return to.Write(ctx, b.bytes)
}
