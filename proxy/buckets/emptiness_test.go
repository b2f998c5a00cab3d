package buckets

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

// fakeStore has a write in progress, which Quiesce completes.
type fakeStore struct{ writing, objects, uploads int }

func (s *fakeStore) Quiesce(_ context.Context, b *ais.Bucket) error {
	if b.Deleting {
		s.objects, s.writing = s.objects+s.writing, 0
	}
	return nil
}

func (s *fakeStore) List(context.Context, *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{Entries: make([]ais.ListEntry, s.objects)}, nil
}

func (s *fakeStore) ListUploads(context.Context, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{Uploads: make([]ais.Upload, s.uploads)}, nil
}

func TestEmpty(t *testing.T) {
	cut := func(c *nodetest.Cluster) { c.Cut(c.Nodes[0], c.Nodes[1]) }
	for name, test := range map[string]struct {
		store        fakeStore // of the second node
		fault        func(*nodetest.Cluster)
		empty, fails bool
	}{
		"empty":       {empty: true},
		"object":      {store: fakeStore{objects: 1}},
		"upload":      {store: fakeStore{uploads: 1}},
		"unreachable": {fault: cut, fails: true},
		"no lease":    {fault: func(c *nodetest.Cluster) { c.Nodes[1].Expire() }, fails: true},
		"down": {empty: true, fault: func(c *nodetest.Cluster) {
			cut(c)
			c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Down}}})
		}},
		"marked down during the check": {empty: true, fault: func(c *nodetest.Cluster) {
			c.Nodes[1].Expire()
			time.AfterFunc(3*time.Second, func() { c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Down}}}) })
		}},
		"write in progress on a lagging target": {store: fakeStore{writing: 1}, fault: func(c *nodetest.Cluster) {
			c.Nodes[1].Lag(true)
			time.AfterFunc(time.Second, func() { c.Nodes[1].Lag(false) })
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := nodetest.New(t, 2)
			first, second := c.Nodes[0], c.Nodes[1]
			NewEmptiness(second.State, nil, &test.store, nil).Serve(second.Mux)
			c.Start()
			b := c.CreateBucket("photos", nil)
			if test.fault != nil {
				test.fault(c)
			}
			b = c.Apply(control.BucketDelete{ID: b.ID, Revision: b.Revision}).Bucket
			empty, err := NewEmptiness(first.State, first.Network.ByID(), &fakeStore{}, &test.store).Empty(t.Context(), b)
			if empty != test.empty || (err != nil) != test.fails {
				t.Errorf("%s: got %t, %v", name, empty, err)
			}
		})
	}
}
