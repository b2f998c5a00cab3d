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

// surveys is a restapi.Redundancy and a restapi.Safety that reports the same for every bucket.
type surveys struct {
	recent  map[ais.BucketID]tolerance.Bucket // nil: they never come
	state   chan *control.Memory              // holds the state, and serves as the lock of without
	now     tolerance.Bucket
	repair  tolerance.Repair
	without []outcome // the successive results of a removal; the last one repeats
	during  func()    // runs in every survey, if set
}

type outcome struct {
	tolerance.Bucket
	unavailable, lost tolerance.Harm
	silent            bool
}

// losing is the outcome of a removal that has the last copy of some slots.
func losing(slots int) outcome {
	return outcome{Bucket: tolerance.Bucket{Slots: slots}, lost: tolerance.Harm{Slots: slots}}
}

func (s *surveys) Impact(_ context.Context, x tolerance.Removal) tolerance.Impact {
	state := <-s.state
	defer func() { s.state <- state }()
	if s.during != nil {
		s.during()
	}
	o := outcome{Bucket: s.now}
	if !x.Empty() && len(s.without) > 0 {
		if o = s.without[0]; len(s.without) > 1 {
			s.without = s.without[1:]
		}
	}
	impact := tolerance.Impact{Assessed: true, Repair: s.repair, Buckets: map[ais.BucketID]tolerance.Bucket{},
		Unavailable: map[ais.BucketID]tolerance.Harm{}, Lost: map[ais.BucketID]tolerance.Harm{}}
	if o.silent {
		impact.Silent = []ais.NodeID{7}
		impact.Repair.Silent = impact.Silent
	}
	for _, b := range state.View().Buckets() {
		impact.Buckets[b.ID] = o.Bucket
		if o.unavailable != (tolerance.Harm{}) {
			impact.Unavailable[b.ID] = o.unavailable
		}
		if o.lost != (tolerance.Harm{}) {
			impact.Lost[b.ID] = o.lost
		}
	}
	return impact
}

func (s *surveys) RecentImpact(ctx context.Context) tolerance.Impact {
	return s.Impact(ctx, tolerance.Removal{})
}

// Forecast has half a MiB in the slots 3 and 4.
func (s *surveys) Forecast(_ context.Context, next *cmap.Map) tolerance.Forecast {
	slots := []tolerance.SlotSize{{Copies: 1, Slot: 3, Bytes: 1 << 19}, {Copies: 1, Slot: 4, Bytes: 1 << 19}}
	return tolerance.Survey{Sizes: map[ais.NodeID]*tolerance.Sizes{nodeB: {Slots: slots}}}.Forecast(next)
}

func (s *surveys) RepairRate() int64 { return 100 }

func (s *surveys) Tolerances(context.Context, ais.NodeID) map[ais.BucketID]tolerance.Bucket {
	panic("the handler asks Impact")
}

// RecentTolerances stands for targets that never answer.
func (s *surveys) RecentTolerances(ctx context.Context) map[ais.BucketID]tolerance.Bucket {
	if s.recent == nil {
		<-ctx.Done()
	}
	return s.recent
}

func (s *surveys) CaughtUp(context.Context, *cmap.Map) bool { return false }

// startSurveyed starts a service with the bucket "photos". Its two targets have one disk each, /data.
func startSurveyed(t *testing.T, policy string, now tolerance.Bucket, without ...outcome) *service {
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
	exposed, unreadable := outcome{Bucket: tolerance.Bucket{Promised: one}}, outcome{Bucket: tolerance.Bucket{Slots: 5}}
	stranded, doubtful := outcome{unavailable: tolerance.Harm{Slots: 5}}, outcome{unavailable: tolerance.Harm{Slots: 5}, silent: true}
	for name, c := range map[string]struct {
		without []outcome
		query   string
		status  int
		says    string
	}{
		"stays readable":     {[]outcome{exposed}, "", http.StatusOK, "survives the loss of 0 more nodes"},
		"becomes unreadable": {[]outcome{stranded}, "", http.StatusPreconditionFailed, "would be partly unreadable"},
		"forced":             {[]outcome{stranded}, "?force=true", http.StatusOK, "is partly unreadable"},
		"unreadable already": {[]outcome{unreadable}, "", http.StatusOK, "is partly unreadable"},
		"a target is slow":   {[]outcome{doubtful, exposed}, "", http.StatusOK, "0 more nodes"},
		"a target is silent": {[]outcome{doubtful}, "", http.StatusServiceUnavailable, "does not answer"},
	} {
		t.Run(name, func(t *testing.T) {
			s := startSurveyed(t, "copies=2", tolerance.Bucket{}, c.without...)
			s.wantReply(t, "POST", "/v1/cluster/nodes/"+nodeB.String()+"/maintenance"+c.query, "", c.status, c.says)
			if n, _ := s.state.View().Map().Node(nodeB); (n.State == cmap.Maintenance) != (c.status == http.StatusOK) {
				t.Errorf("the node is %s", n.State)
			}
		})
	}
}

func TestDetachNeedsForceToLeaveNoTolerance(t *testing.T) {
	route := "/v1/nodes/" + nodeB.String() + "/mountpaths/"
	s := startSurveyed(t, "ec=2+1", tolerance.Bucket{Coded: true}, losing(3), outcome{})
	s.fleet.spare = true
	s.wantReply(t, "POST", route+"detach", `{"path": "/data/"}`, http.StatusPreconditionFailed, "would lose data when any one disk fails")
	if len(s.fleet.disks) > 0 {
		t.Errorf("the node was told %q", s.fleet.disks)
	}
	s.wantReply(t, "POST", route+"disable", `{"path": "/data"}`, http.StatusOK, "survives fewer disk failures")
	s.wantReply(t, "POST", route+"detach", `{"path": "/data", "force": true}`, http.StatusOK, "bucket photos: the other reachable disks cannot restore 3 slots")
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
