package localstore

import (
	"context"
	"math/rand/v2"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/peers"
	"github.com/ais/ais/target/precopy"
)

// Objects are the operations on one key.
type Objects interface {
	Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error)
	Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error)
	Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error)
	Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error)
	Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error)
	CreateUpload(ctx context.Context, b *ais.Bucket, key string, a ais.Attributes) (*ais.Upload, error)
	PutPart(ctx context.Context, r *ais.PartRequest) (ais.PartInfo, error)
	ListParts(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID, after, limit int) (*ais.PartPage, error)
	Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error)
	Abort(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) error
}

// Target is what this package uses of a *target.Target.
type Target interface {
	Objects
	peers.Receiver
	peers.SlotScanner
	peers.Successor
	precopy.Source
	Ready(b *ais.Bucket, key string, write bool) error
	AllReady() bool
	ReadsSlowly(bucket ais.BucketID, key string) bool
	History(ctx context.Context, b *ais.Bucket, key string) (siteorder.History, error)
	Head(ctx context.Context, b *ais.Bucket, key string, v ais.VersionID) (siteorder.History, error)
	Commit(ctx context.Context, b *ais.Bucket, r *target.Received) (target.Committed, error)
	Quiesce(ctx context.Context, b *ais.Bucket) error
	Drain(ctx context.Context, b *ais.Bucket) error
}

// Events records changes. After an error the change must not be acknowledged. *events.Emitter is one.
type Events interface {
	Put(ctx context.Context, r *ais.PutRequest, o *ais.Object) error
	Completed(ctx context.Context, b *ais.Bucket, o *ais.Object) error
	// These refuse a change whose event could not be stored. size returns the bytes of the version, or 0.
	AdmitPut(ctx context.Context, r *ais.PutRequest) error
	AdmitComplete(ctx context.Context, r *ais.CompleteRequest) error
	AdmitDelete(ctx context.Context, r *ais.DeleteRequest, size func() int64) error
	Deleted(ctx context.Context, r *ais.DeleteRequest, done ais.DeleteResult) error
	// Watched reports whether a client follows the current objects of a bucket. It is cheap enough for every request.
	Watched(b *ais.Bucket) bool
	// CurrentDeleted tells watchers that a delete has changed what a read returns: to an older version, or to nothing (nil).
	CurrentDeleted(r *ais.DeleteRequest, done ais.DeleteResult, now *ais.Object)
	// Durable reports whether the events of a bucket must not be lost.
	Durable(b *ais.Bucket) bool
}

// Store serves the keys that this node is the home of, and reads of those that it holds a copy of.
type Store struct {
	state  *nodestate.State
	roles  ais.Roles
	opened atomic.Pointer[attached]

	Commits CommitGate
}

type attached struct {
	Target
	events Events
}

// New returns the store of a node with the given roles.
func New(state *nodestate.State, roles ais.Roles) *Store { return &Store{state: state, roles: roles} }

// Attach starts serving from a target that has opened its disks.
func (s *Store) Attach(t Target, e Events) { s.opened.Store(&attached{t, e}) }

func (s *Store) target() (*attached, error) {
	if t := s.opened.Load(); t != nil {
		return t, nil
	}
	if s.roles.Has(ais.RoleTarget) {
		return nil, ais.Errorf(ais.StaleMap, "the target is starting")
	}
	return nil, noObjects()
}

func noObjects() error {
	return ais.Errorf(ais.Unavailable, "this node is not a target and stores no objects")
}

// writable returns the target if a write may begin.
func (s *Store) writable() (*attached, error) {
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	return t, s.state.Lease()
}

// leased returns a result, unless the lease has expired.
func leased[T any](s *Store, result T, err error) (T, error) {
	if leaseErr := s.state.Lease(); leaseErr != nil {
		var none T
		return none, leaseErr
	}
	return result, err
}

// Ready returns nil if this node would serve a key now. With an empty key it asks about all of the node's slots.
func (s *Store) Ready(bucket, key string, write bool) error {
	if !write && !s.state.Granted() { // another replica can answer sooner than a renewal may come
		return ais.Errorf(ais.Unavailable, "node %s has no lease", s.state.Self())
	}
	if err := s.state.Lease(); err != nil {
		return err
	}
	b, ok := s.state.View().Readable(bucket)
	if key != "" && !ok {
		return nil // the handler finds out whether the bucket exists
	}
	t := s.opened.Load()
	switch {
	case t == nil:
		return noObjects()
	case key != "":
		return t.Ready(b, key, write)
	case !t.AllReady():
		return ais.Errorf(ais.Unavailable, "slots are being taken over")
	}
	return nil
}

// ReadsSlowly implements proxy.Config.Slow.
func (s *Store) ReadsSlowly(bucket, key string) bool {
	b, ok := s.state.View().Readable(bucket)
	t := s.opened.Load()
	return ok && t != nil && t.ReadsSlowly(b.ID, key)
}

// Size implements proxy.Config.LocalSize.
func (s *Store) Size(ctx context.Context, bucket, key string) int64 {
	b, ok := s.state.View().Readable(bucket)
	if !ok || s.Ready(bucket, key, false) != nil {
		return 0
	}
	o, err := s.Stat(ctx, b, key, nil)
	if err != nil {
		return 0
	}
	return o.Size
}

// Put stores an object and its event.
func (s *Store) Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error) {
	t, err := s.target()
	if err == nil {
		err = t.events.AdmitPut(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	o, err := s.PutWithoutEvent(ctx, r)
	if err == nil {
		err = t.events.Put(ctx, r, o)
	}
	if err != nil {
		return nil, err
	}
	return o, nil
}

// PutWithoutEvent stores an object. The outbox stores events with it.
func (s *Store) PutWithoutEvent(ctx context.Context, r *ais.PutRequest) (*ais.Object, error) {
	t, err := s.writable()
	if err != nil {
		return nil, err
	}
	s.Commits.guardPut(r)
	o, err := t.Put(ctx, r)
	if r.Forwarded { // committed under the new home's lease
		return o, err
	}
	return leased(s, o, err)
}

// Open opens an object version. The caller closes the reader.
func (s *Store) Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	r, err := t.Open(ctx, b, key, v)
	if expired := s.state.Lease(); expired != nil {
		if err == nil {
			_ = r.Close() // nothing was read
		}
		return nil, expired
	}
	return r, err
}

// Stat returns an object version without its content.
func (s *Store) Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error) {
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	o, err := t.Stat(ctx, b, key, v)
	return leased(s, o, err)
}

// History returns the versions, tombstones and open uploads of a key.
func (s *Store) History(ctx context.Context, b *ais.Bucket, key string) (siteorder.History, error) {
	t, err := s.target()
	if err != nil {
		return siteorder.History{}, err
	}
	h, err := t.History(ctx, b, key)
	return leased(s, h, err)
}

// Head returns the part of History that concerns one version.
func (s *Store) Head(ctx context.Context, b *ais.Bucket, key string, v ais.VersionID) (siteorder.History, error) {
	t, err := s.target()
	if err != nil {
		return siteorder.History{}, err
	}
	h, err := t.Head(ctx, b, key, v)
	return leased(s, h, err)
}

// Amend changes the attributes of an object version.
func (s *Store) Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	t, err := s.writable()
	if err != nil {
		return nil, err
	}
	stamped := *r
	stamped.Change = func(o *ais.Object) (ais.Attributes, error) {
		old := o.Attributes
		a, err := r.Change(o)
		if err == nil {
			err = s.checkRetention(old.Retention, a.Retention)
		}
		if b, ok := s.state.View().BucketByID(r.Bucket.ID); ok && b.Paired() && !r.Arrived {
			a = siteorder.Amended(&old, a, s.state.Time.Latest(), rand.Uint64())
		}
		return a, err
	}
	o, err := t.Amend(ctx, &stamped)
	return leased(s, o, err)
}

// checkRetention refuses to weaken a retention that has ended only by some of the nodes' clocks. The caller has judged
// one that holds by all of them, with the rights of its user.
func (s *Store) checkRetention(old, next ais.Retention) error {
	judged := old.UntilUnix >= s.state.Time.Latest().Unix()
	return old.CheckChange(next, s.state.Time.Earliest().Unix(), judged)
}

// Delete deletes an object or a version, and stores the event.
func (s *Store) Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	t, err := s.writable()
	if err != nil {
		return ais.DeleteResult{}, err
	}
	if r.CopyOnly && r.Bucket.Cached() {
		done, err := t.Delete(ctx, r)
		return leased(s, done, err)
	}
	if unknown, err := deletesUnknown(ctx, t, r); unknown || err != nil {
		return leased(s, ais.DeleteResult{Version: *r.Version}, err)
	}
	if t.events.Durable(r.Bucket) {
		if err := t.admitDelete(ctx, r); err != nil {
			return ais.DeleteResult{}, err
		}
		// An earlier attempt may have deleted the key and failed before its event. The retry's event needs a version.
		ordered := *r
		ordered.Ordered = true
		r = &ordered
	}
	before := t.currentBefore(ctx, r)
	done, err := deleteOnce(ctx, t, r)
	if done, err = leased(s, done, err); err != nil {
		return done, err
	}
	t.tellWatchers(ctx, r, done, before)
	return done, t.events.Deleted(ctx, r, done)
}

// DeleteWithoutEvent removes what PutWithoutEvent has stored.
func (s *Store) DeleteWithoutEvent(ctx context.Context, r *ais.DeleteRequest) error {
	t, err := s.writable()
	if err == nil {
		_, err = t.Delete(ctx, r)
	}
	return err
}

func (t *attached) admitDelete(ctx context.Context, r *ais.DeleteRequest) error {
	return t.events.AdmitDelete(ctx, r, func() int64 {
		if o, err := t.Stat(ctx, r.Bucket, r.Name, r.Version); err == nil {
			return o.Size
		}
		return 0
	})
}

// deletesUnknown reports whether a client deletes a version that a paired bucket has never had. That must leave no
// tombstone: the other site may have the version, and would take the tombstone as proof that its lock was lifted here.
func deletesUnknown(ctx context.Context, t Target, r *ais.DeleteRequest) (bool, error) {
	if r.Version == nil || r.Version.IsNull() || r.Condition.Arrival != nil || !r.Bucket.Paired() {
		return false, nil
	}
	h, err := t.Head(ctx, r.Bucket, r.Name, *r.Version)
	if err != nil || h.Of(*r.Version).Kind != siteorder.Absent {
		return false, err
	}
	return true, r.Condition.Check(nil)
}

// CreateUpload starts a multipart upload.
func (s *Store) CreateUpload(ctx context.Context, b *ais.Bucket, key string, a ais.Attributes) (*ais.Upload, error) {
	t, err := s.writable()
	if err != nil {
		return nil, err
	}
	u, err := t.CreateUpload(ctx, b, key, a)
	return leased(s, u, err)
}

// PutPart stores a part of an upload.
func (s *Store) PutPart(ctx context.Context, r *ais.PartRequest) (ais.PartInfo, error) {
	t, err := s.writable()
	if err != nil {
		return ais.PartInfo{}, err
	}
	s.Commits.guardPart(r)
	p, err := t.PutPart(ctx, r)
	if r.Forwarded {
		return p, err
	}
	return leased(s, p, err)
}

// ListParts returns a page of an upload's parts.
func (s *Store) ListParts(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID, after, limit int) (*ais.PartPage, error) {
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	p, err := t.ListParts(ctx, b, key, id, after, limit)
	return leased(s, p, err)
}

// Complete joins parts into an object, and stores the event.
func (s *Store) Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error) {
	t, err := s.writable()
	if err == nil {
		err = t.events.AdmitComplete(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	o, err := t.Complete(ctx, r)
	if o, err = leased(s, o, err); err == nil {
		err = t.events.Completed(ctx, r.Bucket, o)
	}
	if err != nil {
		return nil, err
	}
	return o, nil
}

// Abort discards an upload.
func (s *Store) Abort(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) error {
	t, err := s.writable()
	if err != nil {
		return err
	}
	_, err = leased(s, struct{}{}, t.Abort(ctx, b, key, id))
	return err
}

// Unrouted is a Store for requests that no gateway has routed here. It implements clusterstore.Own.
type Unrouted struct{ *Store }

// Open returns StaleMap unless this node is ready for the key, so that the caller tries another replica.
func (u Unrouted) Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	if err := u.Ready(b.Name, key, false); err != nil {
		return nil, ais.Errorf(ais.StaleMap, "%w", err)
	}
	return u.Store.Open(ctx, b, key, v)
}
