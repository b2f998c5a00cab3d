package nodenet_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/test/nodetest"
)

func TestServeAppliesRuleAndAdmission(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := nodetest.New(t, 2)
		method := func(path string, rule rpc.Rule) rpc.Method[[]byte, rpc.None] {
			return rpc.Method[[]byte, rpc.None]{Path: path, Rule: rule, Request: rpc.Bytes()}
		}
		serve := func(context.Context, ais.NodeID, []byte) (rpc.None, error) { return rpc.None{}, nil }
		roles := c.Nodes[0].Peer.Roles
		small, others, closed := method("/small", rpc.Rule{Roles: roles, MaxBytes: 4}), method("/others", rpc.Rule{Roles: ^roles}), method("/closed", rpc.Rule{})
		nodenet.Serve(c.Nodes[1].Mux, nodenet.Anyone, small.Handle(serve), others.Handle(serve))
		nodenet.Serve(c.Nodes[1].Mux, func(transport.Peer) error { return ais.Errorf(ais.StaleMap, "not yet") }, closed.Handle(serve))
		c.Start()
		call := func(m rpc.Method[[]byte, rpc.None], size int) error {
			_, err := m.Call(t.Context(), c.Nodes[0].Network.ByID(), 2, make([]byte, size))
			return err
		}
		if err := call(small, 4); err != nil {
			t.Errorf("within the rule: %v", err)
		}
		for want, err := range map[ais.Kind]error{ais.Exhausted: call(small, 5), ais.Denied: call(others, 1), ais.StaleMap: call(closed, 1)} {
			if !ais.IsKind(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	})
}
