package volume

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Plain bytes may travel between nodes outside TLS. Only the payload of an object without server-side encryption is plain.

// Unencrypted implements httpserver.Unencrypted.
func (rd *Reader) Unencrypted() bool { return len(rd.object.Attributes.Encryption) == 0 }

// PlainShards is an optional extension of Shards.
type PlainShards interface {
	// Plain returns a reader that knows a range of a volume to be plain.
	Plain(v ais.VolumeID, from, to int64) Shards
}

// withPlain returns the reader for a piece of an object without server-side encryption.
func withPlain(shards Shards, p *piece) Shards {
	if s, ok := shards.(PlainShards); ok {
		return s.Plain(p.Shard, p.Payload, p.Payload+int64(p.Stored))
	}
	return shards
}

// PlainStripe is an optional extension of Stripe.
type PlainStripe interface {
	// WritePlain is Write for bytes of which p[from:to] is plain.
	WritePlain(ctx context.Context, p []byte, from, to int) error
}

// writeRecord appends an extent to a stripe.
func (c *codedRun) writeRecord(ctx context.Context, r *format.Record, record []byte) error {
	if s, ok := c.Stripe.(PlainStripe); ok && c.plain {
		return s.WritePlain(ctx, record, r.HeadLen(), r.HeadLen()+int(r.Stored))
	}
	return c.Write(ctx, record)
}
