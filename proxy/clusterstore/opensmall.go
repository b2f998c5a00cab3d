package clusterstore

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
)

var openSmallCall = rpc.Method[smallRequest, smallReply]{Path: "/objects/open-small"}

// smallPatience is how long OpenSmall waits for the home before it turns to Open, which also asks other replicas.
const smallPatience = time.Second

// OpenSmall is Open for an object that probably has at most ais.InlineMax bytes. It uses a pooled connection, where Open
// needs a new one with its TLS handshake.
func (s *Store) OpenSmall(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error) {
	if o := s.askSmall(ctx, b, name, v); o != nil {
		return &reader{opened: *o}, nil
	}
	return s.Open(ctx, b, name, v)
}

// askSmall returns nil if Open has to decide: after any error, and for a large or local object.
func (s *Store) askSmall(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) *opened {
	m := s.config.Cluster.Map()
	home, err := s.home(m, b, name)
	replicas := m.Group(s.config.Cluster.Slot(b.ID, name), s.config.Cluster.Copies(b))
	if err != nil || slices.Contains(replicas, s.config.Self) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, smallPatience)
	defer cancel()
	reply, err := openSmallCall.Call(ctx, caller{s}, home, smallRequest{Open: appendOpen(nil, b, name, v)})
	if err != nil {
		return nil
	}
	o, err := decodeOpened(reply.Opened)
	if err != nil || o.inline == nil {
		return nil
	}
	o.object.Bucket = b.ID
	o.object.Name = name
	return o
}

func (s *Store) serveOpenSmall(ctx context.Context, _ ais.NodeID, q smallRequest) (smallReply, error) {
	r, err := s.openAsked(ctx, q.Open)
	if err != nil {
		return smallReply{}, err
	}
	reply := smallReply{Opened: describe(r).appendTo(nil)}
	return reply, r.Close()
}
