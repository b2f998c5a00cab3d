package nodenet

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// Serve adds routes to a mux, each under the rule of its method. admit may refuse a peer before its request is decoded.
func Serve(m *transport.Mux, admit func(transport.Peer) error, routes ...rpc.Route) {
	for _, r := range routes {
		m.Handle(r.Path, transport.Rule(r.Rule), func(ctx context.Context, from transport.Peer, request []byte) ([]byte, error) {
			if err := admit(from); err != nil {
				return nil, err
			}
			return r.Serve(ctx, rpc.Peer{Node: from.Node, Roles: from.Roles}, request)
		})
	}
}

// Anyone admits every peer that has a certificate of the cluster, even one that is not on the map.
func Anyone(transport.Peer) error { return nil }

// At returns a caller of the node at a host. With node id 0, any node of the cluster may answer.
func At(n transport.Network, host string) rpc.Caller {
	return rpc.CallerFunc(func(ctx context.Context, id ais.NodeID, route string, request []byte) ([]byte, error) {
		return n.Call(ctx, transport.Address{Node: id, Host: host}, route, request)
	})
}
