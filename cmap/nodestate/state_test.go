package nodestate_test

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/test/nodetest"
)

func TestBucketTellsLaggingFromDeleted(t *testing.T) {
	c := nodetest.New(t, 1)
	n := c.Nodes[0]
	n.Lag(true)
	b := c.CreateBucket("photos", nil)
	if _, err := n.State.Bucket(b.ID, b.Revision); !ais.IsKind(err, ais.StaleMap) {
		t.Errorf("before the bucket is applied: got %v, want StaleMap", err)
	}
	n.Lag(false)
	if _, err := n.State.Bucket(b.ID, b.Revision); err != nil || n.State.BucketOpen(b.ID) != nil {
		t.Errorf("after it is applied: got %v and %v", err, n.State.BucketOpen(b.ID))
	}
	c.Apply(control.BucketDelete{ID: b.ID, Revision: b.Revision})
	if err := n.State.BucketOpen(b.ID); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("write while it is being deleted: got %v, want Unavailable", err)
	}
	if _, err := n.State.Bucket(b.ID+1, b.Revision); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("a bucket that does not exist: got %v, want NotFound", err)
	}
}

func TestConfigFollowsTheNodesOverrides(t *testing.T) {
	c := nodetest.New(t, 2)
	before := c.Nodes[0].State.Config().Get(control.LimitsRequests).Int()
	c.Apply(control.ConfigSet{Node: ais.NodeID(1).String(), Values: map[string]string{string(control.LimitsRequests): "99"}})
	for i, want := range []int64{99, before} {
		if got := c.Nodes[i].State.Config().Get(control.LimitsRequests).Int(); got != want {
			t.Errorf("node %d: got %d, want %d", i+1, got, want)
		}
	}
}

func TestCheckMember(t *testing.T) {
	c := nodetest.New(t, 2)
	if err := c.Nodes[0].State.CheckMember(c.Nodes[1].Peer); err != nil {
		t.Errorf("a member: %v", err)
	}
	for _, peer := range []transport.Peer{{Node: 9, Roles: ais.RoleProxy}, {Node: 2, Roles: ais.RoleProxy}} {
		if err := c.Nodes[0].State.CheckMember(peer); !ais.IsKind(err, ais.Denied) {
			t.Errorf("%+v: got %v, want Denied", peer, err)
		}
	}
}
