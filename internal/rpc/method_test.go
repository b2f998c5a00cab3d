package rpc

import (
	"bytes"
	"context"
	"encoding/gob"
	"testing"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
)

// exchange calls a method whose handler returns reply. It returns the bytes in both directions and the decoded messages.
func exchange[Q, R any](t *testing.T, m Method[Q, R], request Q, reply R) (sent, returned string, served Q, got R) {
	t.Helper()
	routes := []Route{m.Handle(func(_ context.Context, from ais.NodeID, q Q) (R, error) {
		if served = q; from != 7 {
			t.Errorf("got a call from node %d, want 7", from)
		}
		return reply, nil
	})}
	got, err := m.Call(t.Context(), CallerFunc(func(ctx context.Context, to ais.NodeID, path string, b []byte) ([]byte, error) {
		out, err := Local(ctx, routes, to, path, b)
		sent, returned = string(b), string(out)
		return out, err
	}), 7, request)
	if err != nil {
		t.Fatal(err)
	}
	return sent, returned, served, got
}

func TestGoldenBytes(t *testing.T) {
	check := func(codec, got, want string, decoded bool) {
		t.Helper()
		if got != want || !decoded {
			t.Errorf("%s: got %q, want %q; decoded correctly: %v", codec, got, want, decoded)
		}
	}
	var five msgp.Number
	five.AsInt(5)
	sent, returned, n, _ := exchange(t, Method[msgp.Number, None]{}, five, None{})
	check("msgp", sent+"|"+returned, "\x05|", n == five)

	type point struct{ X, Y int }
	sent, returned, _, p := exchange(t, Method[None, *point]{Codec: JSON}, None{}, &point{1, 2})
	check("JSON", sent+"|"+returned, `|{"X":1,"Y":2}`, *p == point{1, 2})

	sent, returned, b, s := exchange(t, Method[[]byte, string]{Codec: JSON, Request: Bytes()}, []byte("as is"), "a")
	check("layout and JSON", sent+"|"+returned, `as is|"a"`, string(b) == "as is" && s == "a")

	var stream bytes.Buffer // the type ids in it depend on the process
	if err := gob.NewEncoder(&stream).Encode(p); err != nil {
		t.Fatal(err)
	}
	sent, returned, q, r := exchange(t, Method[point, point]{Codec: Gob}, *p, *p)
	check("gob", sent+returned, stream.String()+stream.String(), q == *p && r == *p)
}

func TestErrorKinds(t *testing.T) {
	corrupt := Layout[int]{Decode: func([]byte) (int, error) { return 0, ais.Errorf(ais.Corrupt, "bad") }}
	garbage := CallerFunc(func(context.Context, ais.NodeID, string, []byte) ([]byte, error) { return []byte{0xc1}, nil })
	for _, c := range []struct {
		method         Method[int, int]
		request, reply ais.Kind
	}{
		{Method[int, int]{Codec: JSON}, ais.Invalid, ais.Internal},
		{Method[int, int]{Codec: Gob, Malformed: ais.Unavailable}, ais.Invalid, ais.Unavailable},
		{Method[int, int]{Codec: JSON, Request: corrupt, Reply: corrupt}, ais.Corrupt, ais.Internal},
	} {
		if _, err := c.method.Handle(nil).Serve(t.Context(), Peer{}, []byte{0xc1}); !ais.IsKind(err, c.request) {
			t.Errorf("malformed request: got %v, want %v", err, c.request)
		}
		if _, err := c.method.Call(t.Context(), garbage, 1, 0); !ais.IsKind(err, c.reply) {
			t.Errorf("malformed reply: got %v, want %v", err, c.reply)
		}
	}
	if _, err := Local(t.Context(), nil, 1, "/gone", nil); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("unknown route: got %v, want NotFound", err)
	}
}

func TestLayoutsDoNotAllocate(t *testing.T) {
	m := Method[[]byte, []byte]{Request: Bytes(), Reply: Bytes()}
	routes := []Route{m.Handle(func(_ context.Context, _ ais.NodeID, b []byte) ([]byte, error) { return b, nil })}
	via := CallerFunc(func(ctx context.Context, to ais.NodeID, path string, b []byte) ([]byte, error) {
		return Local(ctx, routes, to, path, b)
	})
	ctx, request := t.Context(), []byte("x")
	if got := testing.AllocsPerRun(100, func() { _, _ = m.Call(ctx, via, 1, request) }); got != 0 {
		t.Errorf("got %v allocations per call, want 0", got)
	}
}
