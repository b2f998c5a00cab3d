package localstore

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target"
)

// commitCall uses gob, because JSON would alter metadata that is not UTF-8. The stream names the fields of both types.
// After a malformed reply the outcome of the write is unknown.
var commitCall = rpc.Method[target.Received, target.Committed]{Path: "/target/commit", Codec: rpc.Gob, Malformed: ais.Unavailable,
	Rule: rpc.Rule{Roles: ais.RoleTarget, MaxBytes: 1 << 20, InFlight: 4096}}

const timeout = time.Minute

// Committer is this node's target.
type Committer interface {
	Commit(ctx context.Context, b *ais.Bucket, r *target.Received) (target.Committed, error)
}

// Handover sends commits to other targets and serves theirs.
type Handover struct {
	state   *nodestate.State
	network rpc.Caller
	own     Committer
}

// NewHandover returns the service of one node.
func NewHandover(state *nodestate.State, network rpc.Caller, own Committer) *Handover {
	return &Handover{state: state, network: network, own: own}
}

// Forward implements target.Options.Forward.
func (s *Handover) Forward(ctx context.Context, to ais.NodeID, r *target.Received) (done target.Committed, err error) {
	if _, ok := s.state.Map().Node(to); !ok {
		return done, ais.Errorf(ais.StaleMap, "node %s has left the cluster", to)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return commitCall.Call(ctx, s.network, to, *r)
}

// Serve adds the route that other targets call. admit runs a commit, unless the node is about to return its lease.
func (s *Handover) Serve(m *transport.Mux, admit func(work func()) bool) {
	nodenet.Serve(m, nodenet.Anyone, commitCall.HandlePeer(func(ctx context.Context, from rpc.Peer, r target.Received) (done target.Committed, err error) {
		if !admit(func() { done, err = s.commit(ctx, from, r) }) {
			err = ais.Errorf(ais.StaleMap, "node %s is stopping", s.state.Self())
		}
		return done, err
	}))
}

func (s *Handover) commit(ctx context.Context, from rpc.Peer, r target.Received) (none target.Committed, _ error) {
	stranger := s.state.CheckMember(transport.Peer{Node: from.Node, Roles: from.Roles})
	if stranger != nil || s.state.View().Index() < ais.ControlIndex(r.Bucket) { // a bucket's id is the index that created it
		return none, ais.Errorf(ais.StaleMap, "node %s is not ready for this write", s.state.Self())
	}
	b, err := s.state.Bucket(r.Bucket, 0)
	if err != nil {
		return none, err
	}
	return s.own.Commit(ctx, b, &r)
}
