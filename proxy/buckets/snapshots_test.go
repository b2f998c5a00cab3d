package buckets

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

// heldTarget has a write in progress, before or after the freeze, until ended is closed.
type heldTarget struct {
	whileFrozen bool
	ended       chan struct{}
}

func (h heldTarget) Drain(_ context.Context, b *ais.Bucket) error {
	if frozen := b.Freeze != nil; frozen == h.whileFrozen {
		<-h.ended
	}
	return nil
}

// A write that began just before the freeze would change the snapshot. One that is stuck already would hold up all others.
func TestSnapshotWaitsForWritesBeforeAndAfterItsFreeze(t *testing.T) {
	for _, whileFrozen := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := nodetest.New(t, 2)
			held := heldTarget{whileFrozen, make(chan struct{})}
			var services []*Snapshots
			for _, n := range c.Nodes {
				k := New(t.Context(), Config{Table: control.NewBuckets(n, alwaysEmpty{}, time.Now), State: n.State, Network: n.Network.ByID(),
					Primary: func() ais.NodeID { return 1 }, Log: slog.New(slog.DiscardHandler)})
				k.Serve(n.Mux)
				services = append(services, NewSnapshots(k, held, &fakeStore{}))
				services[len(services)-1].Serve(n.Mux)
			}
			c.Start()
			b := c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "copies=2", Versioning: ais.VersioningEnabled}}).Bucket
			taken := make(chan error, 1)
			go func() {
				_, err := services[0].Take(t.Context(), b, "monday")
				taken <- err
			}()
			<-time.After(Patience / 10)
			if now, _ := c.Nodes[0].View().Bucket("photos"); len(now.Snapshots) > 0 || now.Freeze != nil != whileFrozen {
				t.Errorf("during a write: got the snapshots %v and the freeze %v, want none, and frozen: %t", now.Snapshots, now.Freeze, whileFrozen)
			}
			close(held.ended)
			if err := <-taken; err != nil {
				t.Error(err)
			}
		})
	}
}
