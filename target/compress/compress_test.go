package compress

import (
	"bytes"
	"context"
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
)

func TestCall(t *testing.T) {
	const size = 1 << 16
	zeros, random := make([]byte, size), make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(random)
	for _, c := range []struct {
		name           string
		ctx            context.Context
		data           []byte
		least, longest int // of the reply on the wire
	}{
		{"not requested", t.Context(), zeros, size, size},
		{"compressible", Request(t.Context()), zeros, 1, size / 100},
		{"incompressible", Request(t.Context()), random, size + 1, size + 1},
		{"empty", Request(t.Context()), nil, 1, 1},
	} {
		handle := func(request []byte) ([]byte, error) {
			if request[0] != 1 {
				return nil, ais.Errorf(ais.Invalid, "unknown version")
			}
			return bytes.Clone(c.data), nil
		}
		calls, wire := 0, 0
		got, err := Call(c.ctx, []byte{1}, size, func(request []byte) (reply []byte, err error) {
			calls++
			route := rpc.Route{Serve: func(_ context.Context, _ rpc.Peer, b []byte) ([]byte, error) { return handle(b) }}
			reply, err = Serve(route)[0].Serve(t.Context(), rpc.Peer{}, request)
			wire += len(reply)
			return reply, err
		})
		if err != nil || !bytes.Equal(got, c.data) {
			t.Errorf("%s: got %d bytes, %v, want the data", c.name, len(got), err)
		}
		if calls != 1 || wire < c.least || wire > c.longest {
			t.Errorf("%s: %d bytes in %d calls, want %d to %d in one", c.name, wire, calls, c.least, c.longest)
		}
	}
}

func TestBadRepliesAreRefused(t *testing.T) {
	const limit = 1000
	reply := func(size int) []byte {
		method, block := Encode(make([]byte, size))
		return append(block, method)
	}
	for name, reply := range map[string][]byte{
		"empty":           nil,
		"unknown method":  {'x', 2},
		"over the limit":  reply(limit + 1),
		"plain, too long": make([]byte, limit+2),
		"claims 2 GiB":    append(binary.AppendUvarint(nil, 1<<31-1), methodS2),
		"no length":       {methodS2},
		"truncated":       append(reply(limit)[:3], methodS2),
	} {
		_, err := Call(Request(t.Context()), []byte{1}, limit, func([]byte) ([]byte, error) { return reply, nil })
		if !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("%s: got %v, want kind Unavailable", name, err)
		}
	}
}

func TestGolden(t *testing.T) {
	if got := Flag([]byte{1, 2}); !bytes.Equal(got, []byte{0x81, 2}) {
		t.Errorf("flagged message: got %x, want 8102", got)
	}
	// Length 8, the literal "ab", and a copy of 6 bytes from 2 bytes back.
	if got, err := Decode(1, []byte{8, 0x04, 'a', 'b', 0x09, 2}, 8); err != nil || string(got) != "abababab" {
		t.Errorf("S2 block: got %q, %v, want abababab", got, err)
	}
}
