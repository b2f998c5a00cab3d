package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/compression"
)

// Content is compressed once, where a client's bytes become a record, and decoded only for a reader. All else moves
// stored bytes. A COMMIT or PART says in its metadata what its extents save, so that usage needs no look at them.

func (s *Store) compresses(bucket ais.BucketID) bool {
	return s.opt.Compressed != nil && s.opt.Compressed(bucket)
}

// setInline makes content the payload of a PUT.
func (t *Tx) setInline(o *op, content []byte) {
	o.payload = content
	o.rec.Logical = format.LogicalLen(len(content))
	if !t.s.compresses(t.bucket) {
		return
	}
	if compressed := t.s.codec.Compress(nil, content); compressed != nil {
		o.payload = compressed
	}
}

// compress replaces the content of an extent by its compressed payload, in place. It returns nil if it has not.
//
// A coded set gets its size before its extents arrive, so these must stay as they are. Coding therefore ends at the first
// set whose first extent is worth compressing. The rest of the body is replicated, and the ec job codes it later.
func (g *Staged) compress(content []byte) []byte {
	if !g.compresses || g.coded.inSet() {
		return nil
	}
	payload := g.s.codec.Compress(content[:0], content)
	if payload != nil {
		g.coded.end()
		g.saved += int64(len(content) - len(payload))
	}
	return payload
}

// contentOf returns what the client sent as the verified payload of a PUT or EXTENT. That is the payload itself, or
// for a compressed record a buffer of bufpool.
func contentOf(codec *compression.Codec, r *format.Record, payload []byte) ([]byte, error) {
	if !r.Compressed() {
		return payload, nil
	}
	return codec.Decompress(bufpool.Get(int(r.Logical))[:0], payload, r.Logical)
}
