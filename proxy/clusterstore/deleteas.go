package clusterstore

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/proxy/events/watch"
)

var deleteAs = rpc.Method[clientDeletes, clientOutcomes]{Path: "/objects/delete-as", Rule: deleteRule}

// sendDeletes sends deletes to their home, with the client's identity if ctx has one.
func (s *Store) sendDeletes(ctx context.Context, home ais.NodeID, q deletion) ([]ais.DeleteOutcome, error) {
	who, named := watch.RequesterOf(ctx)
	if !named {
		return deleteCall.Call(ctx, caller{s}, home, q)
	}
	reply, err := deleteAs.Call(ctx, caller{s}, home, clientDeletes{Principal: who.Principal, SourceIP: who.SourceIP, RequestID: who.RequestID, Deletes: q.appendTo(nil)})
	if err != nil {
		return nil, err
	}
	return decodeOutcomes(reply.Outcomes)
}

func (s *Store) serveDeleteAs(ctx context.Context, from ais.NodeID, r clientDeletes) (clientOutcomes, error) {
	q, err := decodeDeletion(r.Deletes)
	if err != nil {
		return clientOutcomes{}, err
	}
	ctx = watch.WithRequester(ctx, watch.Requester{Principal: r.Principal, SourceIP: r.SourceIP, RequestID: r.RequestID, Node: from})
	outcomes, err := s.serveDelete(ctx, from, q)
	return clientOutcomes{Outcomes: appendOutcomes(nil, outcomes)}, err
}
