package rpc

import (
	"context"
	"testing"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
)

type loopback struct {
	route Route
	sent  string
}

func (l *loopback) Call(ctx context.Context, _ ais.NodeID, _ string, request []byte) ([]byte, error) {
	l.sent = string(request)
	return l.route.Serve(ctx, Peer{Node: 7}, request)
}

func TestEncodings(t *testing.T) {
	double := Method[msgp.Number, msgp.Number]{Path: "/double"}
	via := &loopback{route: double.Handle(func(_ context.Context, from ais.NodeID, n msgp.Number) (msgp.Number, error) {
		i, _ := n.Int()
		n.AsInt(2*i + int64(from))
		return n, nil
	})}
	var n msgp.Number
	n.AsInt(5)
	if got, err := double.Call(t.Context(), via, 1, n); err != nil || got.String() != "17" || via.sent != "\x05" {
		t.Errorf("msgp: got %v, %v after sending %q", got, err, via.sent)
	}
	if _, err := via.route.Serve(t.Context(), Peer{Node: 7}, []byte{0xc1}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("malformed request: got %v, want Invalid", err)
	}

	refuse := Method[[]int, None]{Path: "/refuse", JSON: true}
	via.route = refuse.Handle(func(_ context.Context, _ ais.NodeID, q []int) (None, error) {
		return None{}, ais.Errorf(ais.Denied, "%v", q)
	})
	if _, err := refuse.Call(t.Context(), via, 1, []int{1, 2}); !ais.IsKind(err, ais.Denied) || via.sent != "[1,2]" {
		t.Errorf("JSON: got %v after sending %q", err, via.sent)
	}
}
