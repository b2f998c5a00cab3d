package control_test

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

func TestRemovedBucketComesBackWholeUntilItIsErased(t *testing.T) {
	c := nodetest.New(t, 1)
	node := c.Nodes[0]
	hour := func(n int64) time.Time { return time.Unix(n*3600, 0) }
	refused := func(command control.Command) {
		t.Helper()
		if _, _, err := node.Propose(t.Context(), command); err == nil {
			t.Fatalf("%+v was accepted", command)
		}
	}
	b := c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "docs", Versioning: ais.VersioningEnabled}}).Bucket
	frozen := c.Apply(control.BucketFreeze{ID: b.ID, Snapshot: "one"})
	c.Apply(control.BucketThaw{ID: b.ID, Freeze: frozen.Index, Snapshot: "one"})
	refused(control.BucketDelete{ID: b.ID, Revision: b.Revision})
	refused(control.BucketRemove{ID: b.ID, Revision: b.Revision})

	wanted := b.WithUndo(2*time.Hour, hour(1))
	b = c.Apply(control.BucketUpdate{Bucket: wanted.WithReplication("far/docs")}).Bucket
	refused(control.BucketErase{ID: b.ID, Revision: b.Revision})
	b = c.Apply(control.BucketRemove{ID: b.ID, Revision: b.Revision, TimeUnix: hour(10).UnixMilli()}).Bucket
	for _, name := range []string{"docs", "docs@one", b.Name, b.Name + "@one"} {
		if _, found := node.View().Readable(name); found {
			t.Errorf("the removed bucket is found as %s", name)
		}
	}
	if node.State.BucketOpen(b.ID) == nil || len(node.View().Replications()) > 0 {
		t.Error("the removed bucket takes writes, or is replicated")
	}
	refused(control.BucketUnsnapshot{ID: b.ID, Snapshot: "one"})

	b = c.Apply(control.BucketRestore{ID: b.ID, Revision: b.Revision, Name: "docs", TimeUnix: hour(11).UnixMilli()}).Bucket
	if _, found := node.View().Readable("docs@one"); !found || len(node.View().Replications()) != 1 {
		t.Error("the bucket has lost its snapshot or its replication")
	}
	if got := b.UndoHorizon(hour(12)); !got.Equal(hour(8)) {
		t.Errorf("the bucket can return to %s, want %s as at its removal", got, hour(8))
	}

	b = c.Apply(control.BucketRemove{ID: b.ID, Revision: b.Revision}).Bucket
	b = c.Apply(control.BucketErase{ID: b.ID, Revision: b.Revision}).Bucket
	refused(control.BucketRestore{ID: b.ID, Revision: b.Revision, Name: "docs"})
	if b.Retains() || node.State.BucketOpen(b.ID) != nil {
		t.Error("the versions of the erased bucket cannot be deleted")
	}
}
