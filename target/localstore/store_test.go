package localstore

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/test/nodetest"
)

// fakeTarget calls during in each operation.
type fakeTarget struct {
	Target
	during    func()
	forwarded bool
	object    ais.Object
	deleted   ais.DeleteRequest
}

func (f *fakeTarget) Put(_ context.Context, r *ais.PutRequest) (*ais.Object, error) {
	f.during()
	r.Forwarded = f.forwarded
	return &f.object, nil
}

func (f *fakeTarget) Open(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
	f.during()
	return nil, ais.Errorf(ais.NotFound, "no such object")
}

func (f *fakeTarget) Stat(context.Context, *ais.Bucket, string, *ais.VersionID) (*ais.Object, error) {
	f.during()
	return &f.object, nil
}

func (f *fakeTarget) Amend(context.Context, *ais.AmendRequest) (*ais.Object, error) {
	f.during()
	return &f.object, nil
}

func (f *fakeTarget) Delete(_ context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	f.during()
	f.deleted = *r
	return ais.DeleteResult{}, nil
}

func (f *fakeTarget) CreateUpload(context.Context, *ais.Bucket, string, ais.Attributes) (*ais.Upload, error) {
	f.during()
	return nil, nil
}

func (f *fakeTarget) PutPart(context.Context, *ais.PartRequest) (ais.PartInfo, error) {
	f.during()
	return ais.PartInfo{}, nil
}

func (f *fakeTarget) ListParts(context.Context, *ais.Bucket, string, ais.WriteID, int, int) (*ais.PartPage, error) {
	f.during()
	return nil, nil
}

func (f *fakeTarget) Complete(context.Context, *ais.CompleteRequest) (*ais.Object, error) {
	f.during()
	return &f.object, nil
}

func (f *fakeTarget) Abort(context.Context, *ais.Bucket, string, ais.WriteID) error {
	f.during()
	return nil
}

func (f *fakeTarget) Ready(*ais.Bucket, string, bool) error {
	return ais.Errorf(ais.Unavailable, "the slot is being taken over")
}

func (f *fakeTarget) Quiesce(context.Context, *ais.Bucket) error {
	f.during()
	return nil
}

type fakeEvents struct {
	count   int
	durable bool
	refusal error
	err     error
}

func (f *fakeEvents) Put(context.Context, *ais.PutRequest, *ais.Object) error   { return f.add() }
func (f *fakeEvents) Completed(context.Context, *ais.Bucket, *ais.Object) error { return f.add() }
func (f *fakeEvents) Durable(*ais.Bucket) bool                                  { return f.durable }
func (f *fakeEvents) Deleted(context.Context, *ais.DeleteRequest, ais.DeleteResult) error {
	return f.add()
}

func (f *fakeEvents) AdmitPut(context.Context, *ais.PutRequest) error           { return f.refusal }
func (f *fakeEvents) AdmitComplete(context.Context, *ais.CompleteRequest) error { return f.refusal }
func (f *fakeEvents) AdmitDelete(context.Context, *ais.DeleteRequest, func() int64) error {
	return f.refusal
}

func (f *fakeEvents) Watched(*ais.Bucket) bool                                         { return false }
func (f *fakeEvents) CurrentDeleted(*ais.DeleteRequest, ais.DeleteResult, *ais.Object) {}

func (f *fakeEvents) add() error {
	f.count++
	return f.err
}

type rig struct {
	*Store
	cluster *nodetest.Cluster
	target  fakeTarget
	events  fakeEvents
}

func newRig(t *testing.T) *rig {
	r := &rig{cluster: nodetest.New(t, 1)}
	r.Store, r.target.during = New(r.cluster.Nodes[0].State, ais.RoleTarget), func() {}
	r.Attach(&r.target, &r.events)
	return r
}

func second[T any](_ T, err error) error { return err }

type operation struct {
	name         string
	write, event bool
	do           func(*Store) error
}

func operations(ctx context.Context) []operation {
	b, id := &ais.Bucket{}, ais.WriteID{}
	return []operation{
		{"Put", true, true, func(s *Store) error { return second(s.Put(ctx, &ais.PutRequest{})) }},
		{"Delete", true, true, func(s *Store) error { return second(s.Delete(ctx, &ais.DeleteRequest{})) }},
		{"Complete", true, true, func(s *Store) error { return second(s.Complete(ctx, &ais.CompleteRequest{})) }},
		{"Amend", true, false, func(s *Store) error { return second(s.Amend(ctx, &ais.AmendRequest{})) }},
		{"CreateUpload", true, false, func(s *Store) error { return second(s.CreateUpload(ctx, b, "key", ais.Attributes{})) }},
		{"PutPart", true, false, func(s *Store) error { return second(s.PutPart(ctx, &ais.PartRequest{})) }},
		{"Abort", true, false, func(s *Store) error { return s.Abort(ctx, b, "key", id) }},
		{"Open", false, false, func(s *Store) error { return second(s.Open(ctx, b, "key", nil)) }},
		{"Stat", false, false, func(s *Store) error { return second(s.Stat(ctx, b, "key", nil)) }},
		{"ListParts", false, false, func(s *Store) error { return second(s.ListParts(ctx, b, "key", id, 0, 0)) }},
	}
}

func testExpiry(t *testing.T, write bool) {
	for _, op := range operations(t.Context()) {
		if op.write != write {
			continue
		}
		r := newRig(t)
		r.target.during = r.cluster.Nodes[0].Expire
		if err := op.do(r.Store); !ais.IsKind(err, ais.Unavailable) || r.events.count != 0 {
			t.Errorf("%s: got %v and %d events, want Unavailable and none", op.name, err, r.events.count)
		}
		if write {
			r.target.during = func() { t.Errorf("%s began without a lease", op.name) }
			_ = op.do(r.Store)
		}
	}
}

// Another node may have become the home meanwhile, and would not know of the write.
func TestWriteIsNotAcknowledgedAfterLeaseExpiry(t *testing.T) { testExpiry(t, true) }

// Another node may have become the home meanwhile, and created the object.
func TestReadIsNotAnsweredAfterLeaseExpiry(t *testing.T) { testExpiry(t, false) }

func TestForwardedWriteOutlastsTheLease(t *testing.T) {
	r := newRig(t)
	r.target.during, r.target.forwarded = r.cluster.Nodes[0].Expire, true
	if _, err := r.Put(t.Context(), &ais.PutRequest{}); err != nil {
		t.Error(err)
	}
}

func TestChangeIsNotAcknowledgedWithoutItsEvent(t *testing.T) {
	r := newRig(t)
	r.events.err = ais.Errorf(ais.Exhausted, "the outbox is full")
	for _, op := range operations(t.Context()) {
		if err := op.do(r.Store); ais.IsKind(err, ais.Exhausted) != op.event {
			t.Errorf("%s: got %v, want the event's error: %t", op.name, err, op.event)
		}
	}
}

func TestDeleteWithDurableEventIsOrdered(t *testing.T) {
	r := newRig(t)
	for _, r.events.durable = range []bool{false, true} {
		if _, err := r.Delete(t.Context(), &ais.DeleteRequest{}); err != nil || r.target.deleted.Ordered != r.events.durable {
			t.Errorf("durable %t: got ordered %t, error %v", r.events.durable, r.target.deleted.Ordered, err)
		}
	}
}

func TestDeleteWithoutRoomForItsEventHasNoEffect(t *testing.T) {
	r := newRig(t)
	r.events.durable, r.events.refusal = true, ais.Errorf(ais.Exhausted, "no room")
	if _, err := r.Delete(t.Context(), &ais.DeleteRequest{Name: "cat"}); !ais.IsKind(err, ais.Exhausted) || r.target.deleted.Name != "" {
		t.Errorf("got %v with %q deleted, want kind Exhausted and no delete", err, r.target.deleted.Name)
	}
	_, put := r.Put(t.Context(), &ais.PutRequest{})
	_, completed := r.Complete(t.Context(), &ais.CompleteRequest{})
	if !ais.IsKind(put, ais.Exhausted) || !ais.IsKind(completed, ais.Exhausted) {
		t.Errorf("uploads: got %v and %v, want kind Exhausted", put, completed)
	}
}

func TestWithoutATarget(t *testing.T) {
	state := nodetest.New(t, 1).Nodes[0].State
	for roles, want := range map[ais.Roles]ais.Kind{ais.RoleTarget: ais.StaleMap, ais.RoleProxy: ais.Unavailable} {
		s := New(state, roles)
		for _, op := range operations(t.Context()) {
			if err := op.do(s); !ais.IsKind(err, want) {
				t.Errorf("%s on a %s: got %v, want %s", op.name, roles, err, want)
			}
		}
		if _, err := s.Receiver().List(t.Context(), 2, nil); !ais.IsKind(err, ais.Unavailable) || s.Ready("", "", true) == nil {
			t.Errorf("a %s without disks: got %v from List and %v from Ready", roles, err, s.Ready("", "", true))
		}
	}
}

func TestUnroutedOpenChecksReadiness(t *testing.T) {
	r := newRig(t)
	if _, err := (Unrouted{r.Store}).Open(t.Context(), r.cluster.CreateBucket("photos", nil), "key", nil); !ais.IsKind(err, ais.StaleMap) {
		t.Errorf("got %v, want StaleMap", err)
	}
}

func TestQuiesceWaitsOnlyInADeletingBucket(t *testing.T) {
	r := newRig(t)
	for _, deleting := range []bool{false, true} {
		waited := false
		r.target.during = func() { waited = true }
		if err := r.Receiver().Quiesce(t.Context(), &ais.Bucket{Deleting: deleting}); err != nil || waited != deleting {
			t.Errorf("deleting %t: waited %t, error %v", deleting, waited, err)
		}
	}
}

func TestPutDoesNotAllocate(t *testing.T) {
	r, put := newRig(t), &ais.PutRequest{}
	if n := testing.AllocsPerRun(10, func() { _, _ = r.Put(t.Context(), put) }); n != 0 {
		t.Errorf("got %v allocations, want 0", n)
	}
}

// lateReplica has a grant that ended at instant 1.
type lateReplica struct{ nodestate.Replica }

func (lateReplica) LeaseDeadline() ais.Instant { return 1 }

func TestOnlyWritesWaitForARenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		s := New(nodestate.New(1, lateReplica{nodetest.New(t, 2).Nodes[0]}, func() ais.Instant { return 1 + ais.Instant(time.Since(began)) }), ais.RoleTarget)
		for _, write := range []bool{false, true} {
			if err := s.Ready("photos", "cat", write); err == nil || (time.Since(began) > 0) != write {
				t.Errorf("write %t: got %v after %v", write, err, time.Since(began))
			}
		}
	})
}

func TestHeldUploadsAreNotSealed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		put := &ais.PutRequest{Size: 1 << 20, Seal: func() (a ais.Attributes, _ error) { return a, nil }}
		part := &ais.PartRequest{Seal: func() (e ais.ETag, c ais.Checksum, _ error) { return e, c, nil }}
		_, _ = r.Put(t.Context(), put)
		_, _ = r.PutPart(t.Context(), part)
		release, sealed := r.Commits.Hold(), make(chan error, 2)
		go func() { _, err := put.Seal(); sealed <- err }()
		go func() { _, _, err := part.Seal(); sealed <- err }()
		if synctest.Wait(); len(sealed) != 0 {
			t.Error("an upload passed the closed gate")
		}
		release()
		if synctest.Wait(); len(sealed) != 2 {
			t.Error("an upload still waits")
		}
	})
}
