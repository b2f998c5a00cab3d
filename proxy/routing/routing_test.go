package routing

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/test/nodetest"
)

func TestPlaces(t *testing.T) {
	c := nodetest.New(t, 1)
	p := NewPlaces(c.Nodes[0].State)
	if home, ok := p.Sole(); !ok || home.Node != 1 {
		t.Errorf("one target: got sole %+v, %t", home, ok)
	}
	if n := testing.AllocsPerRun(10, func() { p.Sole() }); n != 0 {
		t.Errorf("Sole: got %v allocations, want 0", n)
	}
	c.CreateBucket("photos", nil)
	c.Join(2, control.Level)
	homes := map[ais.NodeID]bool{}
	for _, key := range "abcdefghijklmnop" { // the map is not settled, and its newest version counts
		home, _ := p.Home("photos", string(key))
		homes[home.Node] = true
		if copies := p.Copies("photos", string(key)); len(copies) != 1 || copies[0].Node == home.Node {
			t.Errorf("key %c: got home %s and copies %+v", key, home.Node, copies)
		}
		if home, ok := p.Home("missing", string(key)); !ok || home.Node != 1 {
			t.Errorf("a missing bucket: got %+v, want this node", home)
		}
	}
	if !homes[1] || !homes[2] {
		t.Errorf("got homes %v, want both nodes", homes)
	}
	c.Apply(control.MapSettle{Version: c.Nodes[0].State.Map().Version()})
	if home, ok := p.Sole(); ok {
		t.Errorf("two targets: got sole %+v", home)
	}
}

// failingLists fails with the error of each node.
type failingLists map[ais.NodeID]error

func (f failingLists) List(_ context.Context, to ais.NodeID, _ *replica.ListHomed) (*ais.ListPage, error) {
	return nil, f[to]
}

func (f failingLists) ListUploads(_ context.Context, to ais.NodeID, _ *replica.ListHomed) (*ais.UploadPage, error) {
	return nil, f[to]
}

func TestOnlyAnUnreachableNodeIsReported(t *testing.T) {
	var reported []ais.NodeID
	remote := failingLists{2: &net.OpError{Op: "read", Err: io.EOF}, 3: ais.Errorf(ais.Unavailable, "%w", &net.OpError{Op: "dial", Err: io.EOF})}
	p := &Peers{Self: 1, Local: failingLists{1: io.EOF}, Remote: remote, Report: func(id ais.NodeID) { reported = append(reported, id) }}
	for _, id := range []ais.NodeID{1, 2, 3} {
		_, keys := p.List(t.Context(), id, nil)
		if _, uploads := p.ListUploads(t.Context(), id, nil); !errors.Is(keys, io.EOF) || !errors.Is(uploads, io.EOF) {
			t.Errorf("node %s: got %v and %v, want its error", id, keys, uploads)
		}
	}
	if !slices.Equal(reported, []ais.NodeID{3, 3}) {
		t.Errorf("got reports of %v, want node 3 twice", reported)
	}
}

func TestForwardedRequestsAreHeldUnlessTheNodeServes(t *testing.T) {
	c, started := nodetest.New(t, 2), false
	f := NewForwarded(c.Nodes[0].State, func() bool { return started }, func(*fasthttp.RequestCtx) {})
	check := func(when string, from transport.Peer, want int) {
		ctx := &fasthttp.RequestCtx{}
		if f.Serve(ctx, from); ctx.Response.StatusCode() != want {
			t.Errorf("%s: got status %d, want %d", when, ctx.Response.StatusCode(), want)
		}
	}
	check("starting", c.Nodes[1].Peer, 503)
	started = true
	check("serving", c.Nodes[1].Peer, 200)
	check("unknown sender", transport.Peer{Node: 9}, 503)
	f.Drain(t.Context())
	check("stopping", c.Nodes[1].Peer, 503)
}
