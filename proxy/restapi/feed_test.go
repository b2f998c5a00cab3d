package restapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
)

// fixedFeed has one page, and the cursors "old" and "bad".
type fixedFeed struct{}

func (fixedFeed) Changes(_ context.Context, _ ais.BucketID, cursor string, _ int) (*ais.ChangePage, error) {
	switch cursor {
	case "old":
		return nil, ais.NounErrorf(ais.Precondition, ais.NounCursor, "expired")
	case "bad":
		return nil, ais.NounErrorf(ais.Invalid, ais.NounCursor, "malformed")
	case "":
		return &ais.ChangePage{Cursor: "end", Changes: []ais.Change{{Name: "a", Kind: ais.ChangeRemoved, Deleted: true},
			{Name: "b", Kind: ais.ChangeWritten, Version: ais.VersionID{1}, Current: ais.VersionID{2}, Size: 3, ModifiedUnix: 4}}}, nil
	}
	return &ais.ChangePage{Cursor: cursor}, nil
}

// enableFeed raises the command level and turns on the feed of the bucket "photos".
func (s *service) enableFeed(t *testing.T) {
	t.Helper()
	if _, _, err := s.state.Propose(t.Context(), control.ClusterLevel{Level: control.Level}); err != nil {
		t.Fatal(err)
	}
	s.wantReply(t, "PATCH", "/v1/buckets/photos", `{"feed": true}`, http.StatusOK, `"feed":true`)
}

func TestChanges(t *testing.T) {
	s := startSurveyed(t, "copies=2", tolerance.Bucket{})
	s.enableFeed(t)
	const route = "/v1/buckets/photos/changes"
	s.wantReply(t, "GET", route+"?cursor=&limit=5", "", http.StatusOK, `{"name":"a","deleted":true,"event":"removed","size":0}`)
	s.wantReply(t, "GET", route+"?cursor=end", "", http.StatusOK, `{"changes":[],"cursor":"end","more":false}`)
	s.wantReply(t, "GET", route+"?cursor=old", "", http.StatusGone, "expired")
	s.wantReply(t, "GET", route+"?cursor=bad", "", http.StatusBadRequest, "malformed")
	s.wantReply(t, "GET", "/v1/buckets/none/changes", "", http.StatusNotFound, "")
	if _, err := s.client(t, rootKey, rootSecret).Changes(t.Context(), "photos", "old", 0); !ais.IsCursorExpired(err) {
		t.Errorf("got %v, want an expired cursor", err)
	}
	other := s.client(t, otherKey, otherSecret)
	if _, err := other.Changes(t.Context(), "photos", "", 0); !ais.IsKind(err, ais.Denied) {
		t.Errorf("another user reads the feed: got %v, want Denied", err)
	}
	if _, err := other.ChangeBucket(t.Context(), "photos", api.BucketChange{Feed: new(false)}); !ais.IsKind(err, ais.Denied) {
		t.Errorf("another user turns the feed off: got %v, want Denied", err)
	}
	if _, err := other.CreateBucket(t.Context(), api.BucketCreate{Name: "own"}); err != nil {
		t.Fatal(err)
	}
	if page, err := other.Changes(t.Context(), "own", "", 0); err != nil || len(page.Changes) != 2 || !strings.HasPrefix(page.Changes[1].CurrentVersion, "02") {
		t.Errorf("a user reads its own feed: got %+v, %v", page, err)
	}
}

func TestForgettingDataExpiresCursors(t *testing.T) {
	node := "/v1/cluster/nodes/" + nodeB.String()
	for _, request := range [][2]string{
		{node + "/forget?force=true", ""},
		{node + "/forget?force=true&mountpath=/data", ""},
		{"/v1/nodes/" + nodeB.String() + "/mountpaths/detach", `{"path": "/data", "force": true}`},
	} {
		for _, lost := range []int{0, 3} {
			s := startSurveyed(t, "copies=2", tolerance.Bucket{Slots: lost}, losing(lost))
			s.fleet.disabled = true
			s.enableFeed(t)
			n, _ := s.state.View().Map().Node(nodeB)
			if _, _, err := s.state.Propose(t.Context(), control.NodeState{Changes: []cmap.StateChange{{ID: nodeB, Epoch: n.Epoch, State: cmap.Down}}}); err != nil {
				t.Fatal(err)
			}
			state := func() string { return s.state.View().Buckets()[0].Properties[ais.PropertyFeed] }
			before := state()
			s.wantReply(t, "POST", request[0], request[1], http.StatusOK, "")
			if reset := state() != before; reset != (lost > 0) {
				t.Errorf("%s with %d slots lost: the feed was reset: %v", request[0], lost, reset)
			}
		}
	}
}

func TestNodeThatGoesDownDuringTheRequestIsNotForgotten(t *testing.T) {
	r := &surveys{state: make(chan *control.Memory, 1), without: []outcome{losing(3)}}
	s := startWith(t, r)
	r.during = func() {
		if n, _ := s.state.View().Map().Node(nodeB); n != nil && n.State == cmap.Alive {
			if _, _, err := s.state.Propose(t.Context(), control.NodeState{Changes: []cmap.StateChange{{ID: nodeB, Epoch: n.Epoch, State: cmap.Down}}}); err != nil {
				t.Error(err)
			}
		}
	}
	r.state <- s.state
	route := "/v1/cluster/nodes/" + nodeB.String() + "/forget?force=true"
	s.wantReply(t, "POST", route, "", http.StatusPreconditionFailed, "only a node that is down")
	s.wantReply(t, "POST", route, "", http.StatusOK, "")
}
