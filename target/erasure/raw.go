package erasure

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/transport"
)

// rawFlag, in the version byte of a span, asks for bytes that the holder has not verified. The holder refuses such
// a read if its disk is slow. A reader that cannot do without the shard then asks for verified bytes.
const rawFlag = 0x40

// ReadShardRaw is ReadShard for a caller that verifies the bytes by checksums of its own, as records have. The holder then
// reads only the range, and hashes nothing. If the bytes are wrong, call ReadShard: it reports the damage and reads
// around it.
func (s *Sets) ReadShardRaw(ctx context.Context, v ais.VolumeID, p []byte, off int64) error {
	return s.readShard(ctx, v, p, off, true)
}

// intoCaller is a network that reads a reply into the caller's buffers. *transport.Endpoint is one.
type intoCaller interface {
	CallInto(ctx context.Context, to transport.Address, route string, request, room []byte) ([]byte, error)
	CallScattered(ctx context.Context, to transport.Address, route string, request []byte, rooms [][]byte) error
}

// rawSpan asks another node for a range that need not be verified. The result is nil if
// the range was read into the room.
func (s *Sets) rawSpan(ctx context.Context, to ais.NodeID, q span, into room) ([]byte, error) {
	address, err := s.address(to)
	if err != nil {
		return nil, err
	}
	request := shardRead{span: q, raw: true, class: disktime.Of(ctx)}.append(nil)
	var reply []byte
	marked := transport.WithPlainReply(ctx, plainPart(ctx, q))
	switch network, ok := s.opt.Network.(intoCaller); {
	case !ok:
		reply, err = s.opt.Network.Call(ctx, address, readCall.Path, request)
	case len(into) == 1:
		if reply, err = network.CallInto(marked, address, readCall.Path, request, into[0]); err == nil && len(reply) == q.size && &reply[0] == &into[0][0] {
			return nil, nil
		}
	case q.size <= transport.ShortBytesMax: // sharing a connection saves more than the copy costs
		reply, err = network.CallInto(marked, address, readCall.Path, request, bufpool.Get(q.size))
	default:
		if err = network.CallScattered(marked, address, readCall.Path, request, into); err == nil {
			return nil, nil
		}
	}
	if err == nil && len(reply) != q.size {
		return nil, ais.Errorf(ais.Unavailable, "node %v: %s: %d bytes, want %d", to, readCall.Path, len(reply), q.size)
	}
	return reply, err
}

// shardRead is a span with its rawFlag and its class.
type shardRead struct {
	span
	raw   bool
	class disktime.Class
}

func (q shardRead) append(b []byte) []byte {
	if b = q.span.append(b); q.raw {
		b[len(b)-spanLen] |= rawFlag
	}
	putClass(b[len(b)-spanLen:], q.class)
	return b
}

// readShardRead clears the flag and the class in b.
func readShardRead(b []byte) (q shardRead, err error) {
	if q.raw = first(b)&rawFlag != 0; q.raw {
		b[0] &^= rawFlag
	}
	q.class = takeClass(b)
	q.span, err = readSpan(b)
	return q, err
}
