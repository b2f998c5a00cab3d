package consensus

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// RoutePropose is the call by which a node hands a command to the primary. The request is the proposal as
// the log will hold it (control.EncodeProposal), the reply a proposeReply as JSON.
const RoutePropose = "/consensus/propose"

// ProposeBytesMax bounds a request on RoutePropose.
const ProposeBytesMax = control.CommandMax + 1<<10

var proposeCall = rpc.Method[proposeRequest, proposeReply]{Path: RoutePropose, Rule: rpc.Rule{MaxBytes: ProposeBytesMax}, Codec: rpc.JSON,
	Request: rpc.Layout[proposeRequest]{
		Encode: func(q proposeRequest) ([]byte, error) { return control.EncodeProposal(q.id, q.command) },
		Decode: func(b []byte) (proposeRequest, error) {
			id, c, err := control.DecodeProposal(b)
			return proposeRequest{id, c}, err
		},
	}}

type proposeRequest struct {
	id      control.ProposalID
	command control.Command
}

// proposeReply is what became of a command. A refusal by the state has an index, and is no failure of
// the call.
type proposeReply struct {
	Index   ais.ControlIndex `json:"index"`
	Bucket  *ais.Bucket      `json:"bucket,omitempty"`
	Xaction *control.Xaction `json:"xaction,omitempty"`
	Refused *proposeRefusal  `json:"refused,omitempty"`
}

type proposeRefusal struct {
	Kind    ais.Kind `json:"kind"`
	Noun    ais.Noun `json:"noun,omitempty"`
	Message string   `json:"message"`
}

// forwarder hands commands over by calls.
type forwarder struct {
	network transport.Network
	book    AddressBook
}

// NewForwarder makes a Forwarder over a network.
func NewForwarder(n transport.Network, book AddressBook) Forwarder { return forwarder{n, book} }

// Forward implements Forwarder.
func (f forwarder) Forward(ctx context.Context, to ais.NodeID, id control.ProposalID, c control.Command) (ais.ControlIndex, control.Result, error) {
	host, ok := f.book(to)
	if !ok {
		return 0, control.Result{}, ais.Errorf(ais.Unavailable, "the address of node %s is not known", to)
	}
	reply, err := proposeCall.Call(ctx, nodenet.At(f.network, host), to, proposeRequest{id, c})
	if err != nil {
		if ais.IsKind(err, ais.Canceled) { // the try was given up: what became of it is open
			err = ais.Errorf(ais.Unavailable, "node %s: %w", to, err)
		}
		return 0, control.Result{}, err
	}
	if reply.Index == 0 {
		return 0, control.Result{}, ais.Errorf(ais.Internal, "malformed reply from node %s to a proposal: it has no index", to)
	}
	result := control.Result{Bucket: reply.Bucket, Xaction: reply.Xaction, Index: reply.Index}
	if r := reply.Refused; r != nil {
		return reply.Index, result, ais.NounErrorf(r.Kind, r.Noun, "%s", r.Message)
	}
	return reply.Index, result, nil
}

// ProposeRoute is the other end.
func (r *Replica) ProposeRoute() rpc.Route {
	return proposeCall.Handle(func(ctx context.Context, _ ais.NodeID, q proposeRequest) (proposeReply, error) {
		if err := control.Check(q.command); err != nil {
			return proposeReply{}, err
		}
		index, result, err := r.ProposeHere(ctx, q.id, q.command)
		if index == 0 {
			return proposeReply{}, err
		}
		reply := proposeReply{Index: index, Bucket: result.Bucket, Xaction: result.Xaction}
		if err != nil {
			reply.Refused = &proposeRefusal{Kind: ais.KindOf(err), Noun: ais.NounOf(err), Message: err.Error()}
		}
		return reply, nil
	})
}
