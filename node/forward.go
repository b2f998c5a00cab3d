package node

import (
	"bytes"
	"context"
	"encoding/gob"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
	"github.com/ais/ais/transport"
)

// routeCommit takes a target.Received and returns a target.Committed. Both use gob, because JSON would alter
// metadata that is not UTF-8.
const routeCommit = "/target/commit"

const (
	commitLevel    = 3 // the command level of the first release that has routeCommit
	commitBytesMax = 1 << 20
	commitMax      = time.Minute
)

func encodeGob(v any) ([]byte, error) {
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(v); err != nil {
		return nil, ais.Errorf(ais.Internal, "encode: %w", err)
	}
	return b.Bytes(), nil
}

// forward implements target.Options.Forward.
func (n *node) forward(ctx context.Context, to ais.NodeID, r *target.Received) (done target.Committed, err error) {
	host, _ := n.book.find(to)
	if home, ok := n.replica.View().Map().Node(to); !ok || home.Versions.Command < commitLevel {
		return done, ais.NounErrorf(ais.StaleMap, ais.NounNode, "the key has moved to node %s, which cannot take over an upload", to)
	}
	b, err := encodeGob(r)
	if err != nil {
		return done, err
	}
	ctx, cancel := context.WithTimeout(ctx, commitMax)
	defer cancel()
	if b, err = n.network.Call(ctx, transport.Address{Node: to, Host: host}, routeCommit, b); err != nil {
		return done, err
	}
	if err := gob.NewDecoder(bytes.NewReader(b)).Decode(&done); err != nil {
		return done, ais.Errorf(ais.Unavailable, "write outcome unknown: malformed reply from node %s: %w", to, err)
	}
	return done, nil
}

func (n *node) serveCommit(ctx context.Context, from transport.Peer, request []byte) ([]byte, error) {
	var r target.Received
	if err := gob.NewDecoder(bytes.NewReader(request)).Decode(&r); err != nil {
		return nil, ais.Errorf(ais.Invalid, "%s: %w", routeCommit, err)
	}
	t, view := n.opened.Load(), n.replica.View()
	if t == nil || n.checkMember(from) != nil || view.Index() < ais.ControlIndex(r.Bucket) {
		return nil, ais.Errorf(ais.StaleMap, "node %s is not ready for this write", n.record.Node)
	}
	b, ok := view.BucketByID(r.Bucket)
	if !ok {
		return nil, n.bucketOpen(r.Bucket)
	}
	done, err := t.Commit(ctx, b, &r)
	if err != nil {
		return nil, err
	}
	return encodeGob(&done)
}
