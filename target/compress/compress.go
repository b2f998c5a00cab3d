package compress

import (
	"context"
	"slices"

	"github.com/klauspost/compress/s2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
)

const (
	methodNone = 0
	methodS2   = 1

	versionFlag = 0x80
)

type requestKey struct{}

// Request returns a context whose transfers are compressed.
func Request(ctx context.Context) context.Context { return context.WithValue(ctx, requestKey{}, true) }

// Requested reports whether ctx derives from a result of Request.
func Requested(ctx context.Context) bool { return ctx.Value(requestKey{}) != nil }

// Flag returns a copy of a message that asks for compression. The message starts with its version byte.
func Flag(message []byte) []byte {
	message = slices.Clone(message)
	message[0] |= versionFlag
	return message
}

// Unflag clears the flag of a message in place, and reports whether it was set.
func Unflag(message []byte) bool {
	if len(message) == 0 || message[0]&versionFlag == 0 {
		return false
	}
	message[0] &^= versionFlag
	return true
}

// Encode returns a block that is no longer than data, and may be data itself.
func Encode(data []byte) (method byte, block []byte) {
	if block = s2.Encode(nil, data); len(block) < len(data) { //nolint:staticcheck // nodes of every release read S2
		return methodS2, block
	}
	return methodNone, data
}

// Decode reverses Encode. It refuses data of more than limit bytes before it allocates. Errors are of kind Unavailable,
// because they say nothing about what the peer has stored.
func Decode(method byte, block []byte, limit int) (data []byte, err error) {
	size := len(block)
	switch method {
	case methodNone:
	case methodS2:
		if size, err = s2.DecodedLen(block); err != nil {
			return nil, ais.Errorf(ais.Unavailable, "decompress: %w", err)
		}
	default:
		return nil, ais.Errorf(ais.Unavailable, "decompress: unknown method %d", method)
	}
	if size > limit {
		return nil, ais.Errorf(ais.Unavailable, "decompress: %d bytes exceed the limit of %d", size, limit)
	}
	if method == methodNone {
		return block, nil
	}
	if data, err = s2.Decode(nil, block); err != nil {
		return nil, ais.Errorf(ais.Unavailable, "decompress: %w", err)
	}
	return data, nil
}

// Call sends a request, and asks for a compressed reply if ctx does. Such a reply may expand to limit bytes.
func Call(ctx context.Context, request []byte, limit int, send func(request []byte) ([]byte, error)) ([]byte, error) {
	if !Requested(ctx) {
		return send(request)
	}
	reply, err := send(Flag(request))
	switch {
	case err != nil:
		return nil, err
	case len(reply) == 0:
		return nil, ais.Errorf(ais.Unavailable, "decompress: empty reply")
	}
	end := len(reply) - 1
	return Decode(reply[end], reply[:end], limit)
}

// Serve returns the routes as the other end of Call. They may modify a request, and append to a handler's reply.
func Serve(routes ...rpc.Route) (all []rpc.Route) {
	for _, r := range routes {
		serve := r.Serve
		r.Serve = func(ctx context.Context, from rpc.Peer, request []byte) ([]byte, error) {
			flagged := Unflag(request)
			reply, err := serve(ctx, from, request)
			if err != nil || !flagged {
				return reply, err
			}
			method, block := Encode(reply)
			return append(block, method), nil
		}
		all = append(all, r)
	}
	return all
}
