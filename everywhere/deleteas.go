package everywhere

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/request/watch"
)

var deleteAs = rpc.Method[clientDeletes, clientOutcomes]{Path: "/objects/delete-as", Rule: rpc.Rule{MaxBytes: 2 * batchBytes}}

// deleteAsLevel is the command level of the first release that serves deleteAs.
const deleteAsLevel = 3

// sendDeletes sends encoded deletes to their home, with the client's identity if ctx has one and the home can use it.
func (s *Store) sendDeletes(ctx context.Context, home ais.NodeID, deletes []byte) ([]byte, error) {
	who, named := watch.RequesterOf(ctx)
	if n, ok := s.config.Cluster.Map().Node(home); !named || !ok || n.Versions.Command < deleteAsLevel {
		return s.call(ctx, home, routeDelete, deletes)
	}
	reply, err := deleteAs.Call(ctx, caller{s}, home, clientDeletes{Principal: who.Principal, SourceIP: who.SourceIP, RequestID: who.RequestID, Deletes: deletes})
	return reply.Outcomes, err
}

func (s *Store) serveDeleteAs(ctx context.Context, from ais.NodeID, r clientDeletes) (clientOutcomes, error) {
	ctx = watch.WithRequester(ctx, watch.Requester{Principal: r.Principal, SourceIP: r.SourceIP, RequestID: r.RequestID, Node: from})
	outcomes, err := s.serveDelete(ctx, r.Deletes)
	return clientOutcomes{Outcomes: outcomes}, err
}

// caller implements rpc.Caller.
type caller struct{ store *Store }

func (c caller) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	return c.store.call(ctx, to, route, request)
}
