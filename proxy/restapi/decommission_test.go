package restapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
)

// TestDecommissionIsRefusedWithNumbers: unless it is forced, the others must be able to do without the node.
func TestDecommissionIsRefusedWithNumbers(t *testing.T) {
	s := start(t)
	c, ctx := s.client(t, rootKey, rootSecret), t.Context()
	state := func() cmap.State {
		n, _ := s.state.View().Map().Node(nodeB)
		return n.State
	}
	if _, err := c.CreateBucket(ctx, api.BucketCreate{Name: "photos", Policy: "copies=2"}); err != nil {
		t.Fatal(err)
	}
	_, err := c.ChangeNode(ctx, nodeB.String(), api.Decommission)
	if wantKind(t, "one of two targets", err, ais.Precondition); err != nil && !strings.Contains(err.Error(), `leave 1 targets alive, but bucket "photos" requires 2 copies`) {
		t.Errorf("got %q, want it to count", err)
	}
	if got := state(); got != cmap.Alive {
		t.Errorf("after the refusal the node is %s", got)
	}
	if _, err := c.ForceDecommission(ctx, nodeB.String()); err != nil || state() != cmap.Decommission {
		t.Errorf("forced: %v, and the node is %s", err, state())
	}
	if _, err := c.ChangeNode(ctx, nodeB.String(), api.Decommission); err != nil {
		t.Errorf("once more, as after a reply that was lost: %v", err)
	}
}

// TestDecommissionNeedsRoom: what the node holds must fit on the others.
func TestDecommissionNeedsRoom(t *testing.T) {
	s := start(t)
	c, ctx := s.client(t, rootKey, rootSecret), t.Context()
	if _, err := c.CreateBucket(ctx, api.BucketCreate{Name: "photos", Policy: "copies=1"}); err != nil {
		t.Fatal(err)
	}
	s.fleet.silent[nodeA] = ais.Errorf(ais.Unavailable, "no answer")
	_, err := c.ChangeNode(ctx, nodeB.String(), api.Decommission)
	if wantKind(t, "nobody else says that it has room", err, ais.Precondition); err != nil && !strings.Contains(err.Error(), "holds 1073741824 bytes, but the other targets have room for only 0") {
		t.Errorf("got %q, want it to count bytes", err)
	}
	delete(s.fleet.silent, nodeA)
	if _, err := c.ChangeNode(ctx, nodeB.String(), api.Decommission); err != nil {
		t.Errorf("there is room: %v", err)
	}
}

func TestDecommissionWaitsForAConversionUnlessTheNodeIsDown(t *testing.T) {
	s := startSurveyed(t, "ec=1+1", tolerance.Bucket{Coded: true})
	s.fleet.propose(t, control.ClusterLevel{Level: control.Level})
	s.wantReply(t, "PATCH", "/v1/buckets/photos", `{"policy":"copies=1","force":true}`, http.StatusOK, "copies=1")
	route := "/v1/cluster/nodes/" + nodeB.String() + "/decommission"
	s.wantReply(t, "POST", route, "", http.StatusPreconditionFailed, "wait for its convert job")
	s.fleet.propose(t, control.NodeState{Changes: []cmap.StateChange{{ID: nodeB, State: cmap.Down}}})
	s.wantReply(t, "POST", route, "", http.StatusOK, "")
	if n, _ := s.state.View().Map().Node(nodeB); n.State != cmap.Decommission {
		t.Errorf("the node that was down is %s", n.State)
	}
}
