package admission

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/proxy/clusterstore"
	"github.com/ais/ais/target/localstore"
)

// Objects is the store of the handlers. Operations that the gateway routes by key go straight to the local store.
// The others may concern any target: emptying a bucket, for example, deletes keys of all homes.
type Objects struct {
	*localstore.Store
	cluster *clusterstore.Store
	uploads localstore.Uploads
}

// NewObjects joins the local store with that of the cluster.
func NewObjects(own *localstore.Store, cluster *clusterstore.Store, network rpc.Caller) *Objects {
	return &Objects{own, cluster, localstore.Uploads{Store: own, Network: network}}
}

// ListParts returns a page of an upload's parts. A page without parts may come from another node.
func (o *Objects) ListParts(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID, after, limit int) (*ais.PartPage, error) {
	page, err := o.Store.ListParts(ctx, b, key, id, after, limit)
	if limit > 0 || !ais.IsKind(err, ais.StaleMap) {
		return page, err
	}
	upload, err := o.uploads.Find(ctx, b, key, id)
	if err != nil {
		return nil, err
	}
	return &ais.PartPage{Upload: upload}, nil
}

// Delete deletes a key at its home.
func (o *Objects) Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	return o.cluster.Delete(ctx, r)
}

// Abort discards an upload at its home.
func (o *Objects) Abort(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) error {
	return o.cluster.Abort(ctx, b, key, id)
}

// List returns a page of keys from all targets.
func (o *Objects) List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return o.cluster.List(ctx, r)
}

// ListPromptly implements gate.Objects.
func (o *Objects) ListPromptly(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return o.cluster.ListPromptly(ctx, r)
}

// ListUploads returns a page of open uploads from all targets.
func (o *Objects) ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	return o.cluster.ListUploads(ctx, r)
}
