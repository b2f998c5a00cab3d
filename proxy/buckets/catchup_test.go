package buckets

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

type alwaysEmpty struct{}

func (alwaysEmpty) Empty(context.Context, *ais.Bucket) (bool, error) { return true, nil }

// start returns the tables of two nodes. The first is the primary.
func start(t *testing.T) (c *nodetest.Cluster, tables []*Buckets) {
	c = nodetest.New(t, 2)
	for _, n := range c.Nodes {
		k := New(t.Context(), Config{Table: control.NewBuckets(n, alwaysEmpty{}, time.Now), State: n.State, Network: n.Network.ByID(),
			Primary: func() ais.NodeID { return 1 }, Updated: func(context.Context, *ais.Bucket) {}, Log: slog.New(slog.DiscardHandler)})
		k.Serve(n.Mux)
		tables = append(tables, k)
	}
	c.Start()
	return c, tables
}

func TestLookupCatchesUpWithThePrimary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, tables := start(t)
		c.Nodes[1].Lag(true)
		c.CreateBucket("photos", nil)
		if _, err := tables[1].Bucket("photos"); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("on a node that stays behind: got %v, want Unavailable", err)
		}
		time.AfterFunc(Patience/2, func() { c.Nodes[1].Lag(false) })
		if _, err := tables[1].Bucket("photos"); err != nil {
			t.Errorf("on a node that catches up: %v", err)
		}
		if _, err := tables[1].Bucket("missing"); !ais.IsKind(err, ais.NotFound) {
			t.Errorf("a missing bucket: got %v, want NotFound", err)
		}
		c.Nodes[0].Expire()
		if _, err := tables[1].Bucket("missing"); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("with a primary that has no lease: got %v, want Unavailable", err)
		}
	})
}

func TestUpdateWaitsForOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, tables := start(t)
		b := *c.CreateBucket("photos", nil)
		c.Nodes[1].Lag(true)
		time.AfterFunc(Patience/2, func() { c.Nodes[1].Lag(false) })
		b.Versioning = ais.VersioningEnabled
		if _, err := tables[0].UpdateBucket(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		if got, _ := c.Nodes[1].View().Bucket("photos"); got.Versioning != ais.VersioningEnabled {
			t.Error("the change was acknowledged before the other node had applied it")
		}
	})
}

// A lookup catches up only if it finds nothing. It would find a deleted bucket, or the snapshot that a new bucket hides.
func TestCreationAndDeletionWaitForOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, tables := start(t)
		lag := func() {
			c.Nodes[1].Lag(true)
			time.AfterFunc(Patience/2, func() { c.Nodes[1].Lag(false) })
		}
		const name = "photos--monday"
		lag()
		if _, err := tables[0].CreateBucket(t.Context(), ais.Bucket{Name: name}); err != nil {
			t.Fatal(err)
		}
		if _, ok := c.Nodes[1].View().Bucket(name); !ok {
			t.Error("the creation was acknowledged before the other node had applied it")
		}
		<-time.After(Patience)
		lag()
		if err := tables[0].DeleteBucket(t.Context(), name); err != nil {
			t.Fatal(err)
		}
		if _, ok := c.Nodes[1].View().Bucket(name); ok {
			t.Error("the deletion was acknowledged before the other node had applied it")
		}
	})
}

func TestANewKeyIsKnownOnOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, tables := start(t)
		c.Nodes[1].Lag(true)
		time.AfterFunc(Patience/2, func() { c.Nodes[1].Lag(false) })
		key := control.Key{AccessKey: "AKIDEXAMPLE000000000", Secret: "a-secret-of-forty-characters-00000000000", Root: true}
		if _, _, err := tables[0].State().Propose(t.Context(), control.KeyPut{Key: key}); err != nil {
			t.Fatal(err)
		}
		if _, ok := c.Nodes[1].View().Key(key.AccessKey); !ok {
			t.Error("the key was acknowledged before the other node had it")
		}
	})
}

type olderPrimary struct{ control.Proposer }

func (olderPrimary) View() *control.View { return control.NewView() }

func (olderPrimary) Propose(context.Context, control.Command) (ais.ControlIndex, control.Result, error) {
	return 0, control.Result{}, ais.Errorf(ais.Invalid, "command of unknown kind")
}

func TestANewCommandIsNotSentToAnOlderPrimary(t *testing.T) {
	t.Parallel()
	if _, _, err := (State{Proposer: olderPrimary{}}).Propose(t.Context(), control.NodeJoin{Node: cmap.Node{Capacity: 1}}); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("got %v, want Unavailable", err)
	}
}
