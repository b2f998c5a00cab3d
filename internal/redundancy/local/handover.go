package local

import (
	"bytes"
	"context"
	"encoding/gob"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/nodestate"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/target"
	"github.com/ais/ais/transport"
)

// commitRoute takes a target.Received and returns a target.Committed. Both use gob, because JSON would alter metadata that
// is not UTF-8.
const commitRoute = "/target/commit"

const (
	routeLevel  = 3 // the command level of the first release that has the commitRoute
	bytesMax    = 1 << 20
	inFlightMax = 4096
	timeout     = time.Minute
)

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
	if home, ok := s.state.Map().Node(to); !ok || home.Versions.Command < routeLevel {
		return done, ais.NounErrorf(ais.StaleMap, ais.NounNode, "the key has moved to node %s, which cannot take over an upload", to)
	}
	b, err := encode(r)
	if err != nil {
		return done, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if b, err = s.network.Call(ctx, to, commitRoute, b); err != nil {
		return done, err
	}
	if err := gob.NewDecoder(bytes.NewReader(b)).Decode(&done); err != nil {
		return done, ais.Errorf(ais.Unavailable, "write outcome unknown: malformed reply from node %s: %w", to, err)
	}
	return done, nil
}

// Serve adds the commitRoute that other targets call.
func (s *Handover) Serve(m *transport.Mux) {
	m.Handle(commitRoute, transport.Rule{Roles: ais.RoleTarget, MaxBytes: bytesMax, InFlight: inFlightMax}, s.commit)
}

func (s *Handover) commit(ctx context.Context, from transport.Peer, request []byte) ([]byte, error) {
	var r target.Received
	if err := gob.NewDecoder(bytes.NewReader(request)).Decode(&r); err != nil {
		return nil, ais.Errorf(ais.Invalid, "%s: %w", commitRoute, err)
	}
	view := s.state.View()
	if s.state.CheckMember(from) != nil || view.Index() < ais.ControlIndex(r.Bucket) { // a bucket's id is the index that created it
		return nil, ais.Errorf(ais.StaleMap, "node %s is not ready for this write", s.state.Self())
	}
	b, ok := view.BucketByID(r.Bucket)
	if !ok {
		return nil, s.state.BucketOpen(r.Bucket)
	}
	done, err := s.own.Commit(ctx, b, &r)
	if err != nil {
		return nil, err
	}
	return encode(&done)
}

func encode(v any) ([]byte, error) {
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(v); err != nil {
		return nil, ais.Errorf(ais.Internal, "encode: %w", err)
	}
	return b.Bytes(), nil
}
