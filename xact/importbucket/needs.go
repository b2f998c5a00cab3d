package importbucket

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/remote"
)

// Needs is what the kind needs from its node.
type Needs struct {
	Store Store
	Rules Rules
	// Remote returns the client of a remote. It is called for each batch of work, so that new keys take effect.
	Remote func(ctx context.Context, name string) (*remote.Client, error)
}

// Store writes the keys of which this target is the home. For other keys it fails with StaleMap.
type Store interface {
	Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error)
	Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error)
	Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error)
	Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error)
	CreateUpload(ctx context.Context, b *ais.Bucket, key string, a ais.Attributes) (*ais.Upload, error)
	PutPart(ctx context.Context, r *ais.PartRequest) (ais.PartInfo, error)
	ListParts(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID, after, limit int) (*ais.PartPage, error)
	Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error)
	Abort(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) error
}

// Rules applies a bucket's policy and encryption to what an import writes.
type Rules interface {
	// AllowImport authorizes a new version (v is nil) or a change to version v, with the attributes a. Without them it is a delete.
	AllowImport(ctx context.Context, x *control.Xaction, b *ais.Bucket, key string, v *ais.VersionID, a *ais.Attributes) error
	// NewEnvelope returns the encryption envelope for a new object: by the bucket's default, or by the cluster's key if
	// the bucket has none and required is set. Otherwise it returns nil.
	NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error)
	// OpenEnvelope returns the key in an envelope. The caller wipes it.
	OpenEnvelope(envelope []byte) (*sse.Key, error)
}
