package rpc

import (
	"context"
	"encoding/json"

	"github.com/ais/ais"
)

// Caller delivers a request to a node and returns its reply. It never sends a request twice.
type Caller interface {
	Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error)
}

// Route is the serving side of a Method.
type Route struct {
	Path  string
	Serve func(ctx context.Context, from ais.NodeID, request []byte) ([]byte, error)
}

// None is an empty request or reply.
type None struct{}

// Method is a call that takes a Q and returns an R. Both are None or have generated msgp methods, unless JSON is set.
type Method[Q, R any] struct {
	Path string
	JSON bool
}

// Call sends the request to a node and waits for its reply.
func (m Method[Q, R]) Call(ctx context.Context, via Caller, to ais.NodeID, request Q) (reply R, err error) {
	b, err := m.encode(&request)
	if err != nil {
		return reply, err
	}
	if b, err = via.Call(ctx, to, m.Path, b); err != nil {
		return reply, err
	}
	if err := m.decode(b, &reply); err != nil {
		return reply, ais.Errorf(ais.Internal, "malformed reply from node %s to %s: %w", to, m.Path, err)
	}
	return reply, nil
}

// Handle returns the route that answers the method with serve.
func (m Method[Q, R]) Handle(serve func(ctx context.Context, from ais.NodeID, request Q) (R, error)) Route {
	return Route{Path: m.Path, Serve: func(ctx context.Context, from ais.NodeID, b []byte) ([]byte, error) {
		var request Q
		if err := m.decode(b, &request); err != nil {
			return nil, ais.Errorf(ais.Invalid, "malformed request from node %s to %s: %w", from, m.Path, err)
		}
		reply, err := serve(ctx, from, request)
		if err != nil {
			return nil, err
		}
		return m.encode(&reply)
	}}
}

// generated is what msgp generates for a message.
type generated interface {
	MarshalMsg([]byte) ([]byte, error)
	UnmarshalMsg([]byte) ([]byte, error)
}

func (m Method[Q, R]) encode(message any) (b []byte, err error) {
	if _, empty := message.(*None); empty {
		return nil, nil
	}
	if m.JSON {
		b, err = json.Marshal(message)
	} else {
		b, err = message.(generated).MarshalMsg(nil)
	}
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "encode %s: %w", m.Path, err)
	}
	return b, nil
}

func (m Method[Q, R]) decode(b []byte, message any) error {
	if _, empty := message.(*None); empty {
		return nil
	}
	if m.JSON {
		return json.Unmarshal(b, message)
	}
	_, err := message.(generated).UnmarshalMsg(b)
	return err
}
