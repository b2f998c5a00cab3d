package localstore

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/volume/format"
)

var uploadCall = rpc.Method[uploadQuery, uploadReply]{Path: "/target/upload", Rule: rpc.Rule{Roles: ais.RoleTarget}}

const uploadTimeout = 5 * time.Second

// Uploads finds open uploads at their homes, for a target that receives a part in the home's place.
type Uploads struct {
	Store   *Store
	Network rpc.Caller
}

// Find returns an open upload. Every failure is StaleMap, so that the request goes to the home, which words the reply.
func (u Uploads) Find(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) (ais.Upload, error) {
	ctx, cancel := context.WithTimeout(ctx, uploadTimeout)
	defer cancel()
	view := u.Store.state.View()
	home, _ := view.Map().Home(cmap.SlotOf(uint64(view.Cluster().HashSeed), b.ID, key))
	reply, err := uploadCall.Call(ctx, u.Network, home, uploadQuery{uint64(b.ID), key, id})
	var meta format.Meta
	if err == nil {
		meta, err = format.DecodeMeta(reply.Meta)
	}
	if err != nil {
		return ais.Upload{}, ais.Errorf(ais.StaleMap, "ask node %s for upload %s: %w", home, id, err)
	}
	return ais.Upload{ID: id, Bucket: b.ID, Name: key, InitiatedUnix: meta.ModifiedUnix, Attributes: meta.Attributes}, nil
}

// Serve adds the route that other targets call.
func (u Uploads) Serve(m *transport.Mux) { u.Store.state.Handle(m, uploadCall.Handle(u.serve)) }

func (u Uploads) serve(ctx context.Context, _ ais.NodeID, q uploadQuery) (uploadReply, error) {
	b, err := u.Store.state.Bucket(ais.BucketID(q.Bucket), 0)
	if err != nil {
		return uploadReply{}, err
	}
	page, err := u.Store.ListParts(ctx, b, q.Key, q.Upload, 0, 0)
	if err != nil {
		return uploadReply{}, err
	}
	return uploadReply{format.AppendMeta(nil, &format.Meta{ModifiedUnix: page.Upload.InitiatedUnix, Attributes: page.Upload.Attributes})}, nil
}
