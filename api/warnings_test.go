package api_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/redundancy/tolerance"
)

// surveys is an api.Redundancy that reports the same for every bucket.
type surveys struct {
	state   chan *control.Memory // holds the state, and serves as the lock of without
	now     tolerance.Bucket
	without []tolerance.Bucket // the successive results without a node; the last one repeats
	during  func()             // runs in every survey, if set
}

func (s *surveys) Tolerances(_ context.Context, without ais.NodeID) map[ais.BucketID]tolerance.Bucket {
	state := <-s.state
	defer func() { s.state <- state }()
	if s.during != nil {
		s.during()
	}
	t := s.now
	if without != 0 {
		if t = s.without[0]; len(s.without) > 1 {
			s.without = s.without[1:]
		}
	}
	all := map[ais.BucketID]tolerance.Bucket{}
	for _, b := range state.View().Buckets() {
		all[b.ID] = t
	}
	return all
}

// RecentTolerances stands for targets that never answer.
func (s *surveys) RecentTolerances(ctx context.Context) map[ais.BucketID]tolerance.Bucket {
	<-ctx.Done()
	return nil
}

func (s *surveys) CaughtUp(context.Context, *cmap.Map) bool { return false }

// startSurveyed starts a service with the bucket "photos". Its two targets have one disk each, /data.
func startSurveyed(t *testing.T, policy string, now tolerance.Bucket, without ...tolerance.Bucket) *service {
	t.Helper()
	r := &surveys{state: make(chan *control.Memory, 1), now: now, without: without}
	s := startWith(t, r)
	r.state <- s.state
	if _, err := s.client(t, rootKey, rootSecret).CreateBucket(t.Context(), api.BucketCreate{Name: "photos", Policy: policy}); err != nil {
		t.Fatal(err)
	}
	return s
}

// wantReply sends a request, and checks its status and that its warnings or its body contain a text.
func (s *service) wantReply(t *testing.T, method, target, body string, want int, text string) {
	t.Helper()
	status, header, reply := s.raw(t, method, target, body, nil)
	if said := strings.Join(header.Values(api.HeaderWarning), "\n") + "\n" + reply; status != want || !strings.Contains(said, text) {
		t.Errorf("%s %s %s: got %d %q, want %d and %q", method, target, body, status, said, want, text)
	}
}

func TestMaintenanceNeedsForceToMakeDataUnreadable(t *testing.T) {
	one := tolerance.Failures{Nodes: 1, Disks: 1}
	safe, exposed := tolerance.Bucket{Now: one, Promised: one}, tolerance.Bucket{Promised: one}
	stranded, doubtful := tolerance.Bucket{Stranded: 5}, tolerance.Bucket{Stranded: 5, Partial: true}
	for name, c := range map[string]struct {
		now     tolerance.Bucket
		without []tolerance.Bucket
		query   string
		status  int
		says    string
	}{
		"stays readable":     {safe, []tolerance.Bucket{exposed}, "", http.StatusOK, "survives the loss of 0 more nodes"},
		"becomes unreadable": {exposed, []tolerance.Bucket{stranded}, "", http.StatusPreconditionFailed, "would be partly unreadable"},
		"forced":             {exposed, []tolerance.Bucket{stranded}, "?force=true", http.StatusOK, "is partly unreadable"},
		"unreadable already": {stranded, []tolerance.Bucket{stranded}, "", http.StatusOK, "is partly unreadable"},
		"a target is slow":   {safe, []tolerance.Bucket{doubtful, exposed}, "", http.StatusOK, "0 more nodes"},
		"a target is silent": {safe, []tolerance.Bucket{doubtful}, "", http.StatusServiceUnavailable, "does not answer"},
	} {
		t.Run(name, func(t *testing.T) {
			s := startSurveyed(t, "copies=2", c.now, c.without...)
			s.wantReply(t, "POST", "/v1/cluster/nodes/"+nodeB.String()+"/maintenance"+c.query, "", c.status, c.says)
			if n, _ := s.state.View().Map().Node(nodeB); (n.State == cmap.Maintenance) != (c.status == http.StatusOK) {
				t.Errorf("the node is %s", n.State)
			}
		})
	}
}

func TestDetachNeedsForceToLeaveNoTolerance(t *testing.T) {
	route := "/v1/nodes/" + nodeB.String() + "/mountpaths/"
	s := startSurveyed(t, "ec=2+1", tolerance.Bucket{Slots: 3, Coded: true})
	s.fleet.spare = true
	s.wantReply(t, "POST", route+"detach", `{"path": "/data/"}`, http.StatusPreconditionFailed, "would lose data when any one disk fails")
	if len(s.fleet.disks) > 0 {
		t.Errorf("the node was told %q", s.fleet.disks)
	}
	s.wantReply(t, "POST", route+"disable", `{"path": "/data"}`, http.StatusOK, "survives fewer disk failures")
	s.wantReply(t, "POST", route+"detach", `{"path": "/data", "force": true}`, http.StatusOK, "bucket photos: no reachable disk has all writes of 3")
	s.fleet.disabled = true
	s.wantReply(t, "POST", route+"detach", `{"path": "/data"}`, http.StatusOK, "detaching")

	s = startSurveyed(t, "ec=2+1", tolerance.Bucket{}) // all its data is still in two copies
	s.fleet.spare = true
	s.wantReply(t, "POST", route+"detach", `{"path": "/data"}`, http.StatusOK, "detaching")
}

func TestDryRunAndCreationStateTheCost(t *testing.T) {
	s := startSurveyed(t, "copies=2", tolerance.Bucket{})
	moves := "/v1/cluster/nodes/" + nodeB.String() + "/moves"
	s.wantReply(t, "GET", moves, "", http.StatusOK, "decommission needs --force")
	s.wantReply(t, "GET", moves, "", http.StatusOK, "the tolerance of bucket photos drops from 1 node to 0")
	s.wantReply(t, "POST", "/v1/buckets", `{"name": "scratch", "policy": "copies=1"}`, http.StatusCreated, "loses data when any one disk fails")
}

func TestBucketsAreListedWithoutASlowSurvey(t *testing.T) {
	s := startSurveyed(t, "copies=2", tolerance.Bucket{})
	all, err := s.client(t, rootKey, rootSecret).Buckets(t.Context())
	if err != nil || len(all) != 1 || all[0].Tolerance != nil {
		t.Errorf("got %+v, %v, want one bucket without a tolerance", all, err)
	}
}
