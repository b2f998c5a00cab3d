package rpc

import (
	"cmp"
	"context"

	"github.com/ais/ais"
)

// Method is a call that takes a Q and returns an R.
type Method[Q, R any] struct {
	Path string
	Rule Rule

	// Codec encodes both messages, except for one that has a Layout. New methods set none of the three.
	Codec   Codec
	Request Layout[Q]
	Reply   Layout[R]

	// Malformed is the kind of the error for a reply that cannot be decoded. The default is Internal.
	Malformed ais.Kind
}

// Rule says who may call a method, and how much. It is a transport.Rule, which has the defaults.
type Rule struct {
	Roles         ais.Roles // one of them is enough; 0 allows all
	MaxBytes      int       // of a request
	InFlight      int
	ReuseReplies  bool // encoded replies go to the buffer pool once they are sent
	ReuseRequests bool // encoded requests go there once they are served
}

// None is an empty request or reply.
type None struct{}

// Caller delivers a request to a node and returns its reply. It never sends a request twice.
type Caller interface {
	Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error)
}

// RoomCaller is a Caller that can read a reply into memory of the caller.
type RoomCaller interface {
	Caller
	// CallInto is transport.Endpoint.CallInto: a call with little room shares a connection with others.
	CallInto(ctx context.Context, to ais.NodeID, route string, request, room []byte) ([]byte, error)
}

// CallerFunc is a function that implements Caller.
type CallerFunc func(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error)

// Call implements Caller.
func (f CallerFunc) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	return f(ctx, to, route, request)
}

// Peer is the calling node, as its certificate describes it.
type Peer struct {
	Node  ais.NodeID
	Roles ais.Roles
}

// Route is the serving side of a Method.
type Route struct {
	Path  string
	Rule  Rule
	Serve func(ctx context.Context, from Peer, request []byte) ([]byte, error)
}

// Local serves a call that node self makes to itself. No rule applies.
func Local(ctx context.Context, routes []Route, self ais.NodeID, path string, request []byte) ([]byte, error) {
	for _, r := range routes {
		if r.Path == path {
			return r.Serve(ctx, Peer{Node: self}, request)
		}
	}
	return nil, ais.Errorf(ais.NotFound, "this node has no route %s", path)
}

// Call sends the request to a node and waits for its reply.
func (m Method[Q, R]) Call(ctx context.Context, via Caller, to ais.NodeID, request Q) (reply R, err error) {
	b, err := m.Request.encode(m.Codec, request)
	if err != nil {
		return reply, err
	}
	if b, err = via.Call(ctx, to, m.Path, b); err != nil {
		return reply, err
	}
	decoded, err := m.Reply.decode(m.Codec, b)
	if err != nil {
		return reply, ais.Errorf(cmp.Or(m.Malformed, ais.Internal), "malformed reply from node %s to %s: %w", to, m.Path, err)
	}
	return decoded, nil
}

// Handle returns the route that answers the method with serve.
func (m Method[Q, R]) Handle(serve func(ctx context.Context, from ais.NodeID, request Q) (R, error)) Route {
	return m.HandlePeer(func(ctx context.Context, from Peer, request Q) (R, error) { return serve(ctx, from.Node, request) })
}

// HandlePeer is Handle for a handler that needs the roles of the caller.
func (m Method[Q, R]) HandlePeer(serve func(ctx context.Context, from Peer, request Q) (R, error)) Route {
	return Route{Path: m.Path, Rule: m.Rule, Serve: func(ctx context.Context, from Peer, b []byte) ([]byte, error) {
		request, err := m.Request.decode(m.Codec, b)
		if err != nil {
			return nil, ais.Errorf(ais.KindOf(err), "malformed request from node %s to %s: %w", from.Node, m.Path, err)
		}
		reply, err := serve(ctx, from, request)
		if err != nil {
			return nil, err
		}
		return m.Reply.encode(m.Codec, reply)
	}}
}
