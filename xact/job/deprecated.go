package job

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/sse"
)

// FromEnv returns a kind that is constructed anew, from the Env of each call. It keeps the kinds working that were
// released as variables and read the deprecated fields of Env. New kinds do not use it.
func FromEnv(construct func(*Env) Kind) Kind {
	k := construct(&Env{})
	if k.Work != nil {
		k.Work = func(ctx context.Context, e *Env, t *Task) error { return construct(e).Work(ctx, e, t) }
	}
	if k.Detect != nil {
		k.Detect = func(e *Env, now time.Time) []Candidate { return construct(e).Detect(e, now) }
	}
	if k.Routes != nil {
		k.Routes = func(e *Env) []rpc.Route { return construct(e).Routes(e) }
	}
	if k.Watch != nil {
		k.Watch = func(ctx context.Context, e *Env) { construct(e).Watch(ctx, e) }
	}
	if k.Tracker != nil {
		k.Tracker.Track = func(ctx context.Context, e *Env) { construct(e).Tracker.Track(ctx, e) }
	}
	return k
}

// Sleep waits for a while, and returns an error if ctx ends first.
//
// Deprecated: the kinds use an internal function.
func Sleep(ctx context.Context, d time.Duration) error { return flow.Sleep(ctx, d) }

// The types of the deprecated fields of Env. The packages of the kinds document their methods.
//
// Deprecated: use the interfaces that each kind declares.
type (
	Checker interface {
		Disks(ctx context.Context) ([]Disk, error)
		Check(ctx context.Context, at ais.MountpathID, progress func(records, bytes int64)) (Checked, error)
	}
	Results interface {
		Load(job string) ([]byte, error)
		Save(job string, result []byte) error
		Prune(keep func(job string) bool) error
	}
	Chunks interface {
		Copy(ctx context.Context, clone *control.Device, offset, length int64) (int, error)
		Trim(ctx context.Context, d *control.Device, keys []string) error
		Empty(ctx context.Context, b *ais.Bucket) (bool, error)
	}
	Feed interface {
		Changes(ctx context.Context, bucket ais.BucketID, cursor string, limit int) (*ais.ChangePage, error)
	}
	Mover interface {
		Backfill(v ais.MapVersion) (Backfill, bool)
		Resilver() *Resilver
		Misplaced() bool
		Changed() <-chan struct{}
	}
	ImportStore interface {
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
	ImportRules interface {
		AllowImport(ctx context.Context, x *control.Xaction, b *ais.Bucket, key string, v *ais.VersionID, a *ais.Attributes) error
		NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error)
		OpenEnvelope(envelope []byte) (*sse.Key, error)
	}
	Removal interface {
		AllowRemoval(ctx context.Context, job *control.Xaction, b *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error
		DeleteBucket(ctx context.Context, name string) error
	}
	Volumes interface {
		Garbage() []Garbage
		Vacuum(ctx context.Context, at ais.MountpathID, id ais.VolumeID, walked func(bytes int64)) error
		Inspections() []Inspection
		Inspect(ctx context.Context, r InspectRequest, p InspectProgress) error
	}
	Recoder interface {
		Packable(bucket ais.BucketID, idle time.Duration) (volumes int, bytes int64)
		Pack(ctx context.Context, r PackRequest) (PackPlan, error)
		CommitPack(ctx context.Context, set ais.SetID) error
		Rewrite(ctx context.Context, b *ais.Bucket, slots *ais.SlotSet) (Rewritten, error)
		Unpack(ctx context.Context, bucket ais.BucketID, policy ais.Policy) (bytes int64, found bool, err error)
	}
	Sets interface {
		NewSet(data, parity int) ais.SetID
		Encode(ctx context.Context, set ais.SetID, home ais.NodeID, size int64, progress func(bytes int64)) error
		Tend(ctx context.Context) error
		Lacking() (sets, spare int)
		Rebuild(ctx context.Context, progress func(sets, bytes int64)) error
		Measure(at ais.MountpathID)
		InspectNext(ctx context.Context, at ais.MountpathID, since int64, bandwidth func() int64, progress func(bytes int64)) (bool, error)
	}
)
