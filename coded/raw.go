package coded

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/compress"
	"github.com/ais/ais/transport"
)

// rawFlag, in the version byte of a span, asks for bytes that the holder has not verified.
const rawFlag = 0x40

// ReadShardRaw is ReadShard for a caller that verifies the bytes by checksums of its own, as records have. The holder then
// reads only the range, and hashes nothing. If the bytes are wrong, call ReadShard: it reports the damage and reads
// around it.
func (s *Sets) ReadShardRaw(ctx context.Context, v ais.VolumeID, p []byte, off int64) error {
	return s.readShard(ctx, v, p, off, true)
}

// intoCaller is a network that reads a reply into the caller's buffer. *transport.Endpoint is one.
type intoCaller interface {
	CallInto(ctx context.Context, to transport.Address, route string, request, room []byte) ([]byte, error)
}

// rawSpan asks another node for a range that need not be verified. An older release verifies it anyway. The result
// may be room.
func (s *Sets) rawSpan(ctx context.Context, to ais.NodeID, q span, room []byte) ([]byte, error) {
	address, err := s.address(to)
	if err != nil {
		return nil, err
	}
	request := q.append(make([]byte, 0, spanLen))
	request[0] |= rawFlag
	var reply []byte
	if network, ok := s.opt.Network.(intoCaller); ok {
		reply, err = network.CallInto(ctx, address, routeRead, request, room)
	} else {
		reply, err = s.opt.Network.Call(ctx, address, routeRead, request)
	}
	switch {
	case compress.Unsupported(err):
		return s.span(ctx, to, routeRead, q, s.serveRead)
	case err == nil && len(reply) != q.size:
		return nil, ais.Errorf(ais.Unavailable, "node %v: %s: %d bytes, want %d", to, routeRead, len(reply), q.size)
	}
	return reply, err
}

// takeRawFlag clears the flag of a request in place, and reports whether it was set.
func takeRawFlag(request []byte) bool {
	if first(request)&rawFlag == 0 {
		return false
	}
	request[0] &^= rawFlag
	return true
}
