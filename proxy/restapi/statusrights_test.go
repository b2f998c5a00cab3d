package restapi_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/xact"
)

func (s *service) caller(t *testing.T, id auth.Identity) *gate.Caller {
	c := s.gate.NewCaller()
	c.Reset(t.Context(), id, gate.Recorded{}, time.Now())
	return c
}

func jsonOf(t *testing.T, values ...any) string {
	text, err := json.Marshal(values)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The front ends call these operations directly, so no route's permission protects them.
func TestEveryStatusOperationChecksItsCaller(t *testing.T) {
	s := startSurveyed(t, "copies=2", tolerance.Bucket{Promised: tolerance.Failures{Nodes: 1, Disks: 1}}, losing(3))
	ctx := t.Context()
	limited := *s.state.View().Buckets()[0]
	limited.Properties = map[string]string{ais.PropertyQuotaBytes: "1000000"}
	s.fleet.propose(t, control.BucketUpdate{Bucket: limited})
	s.fleet.heard.Candidates = []xact.Candidate{{Kind: "vacuum", Reason: "garbage"}}
	const jobID = "someonesJ"
	job, err := xact.New(s.state.View(), xact.Request{Kind: "delete-prefix", Bucket: limited.Name, Parameters: map[string]string{"prefix": "private/"}}, jobID, 1)
	if err != nil {
		t.Fatal(err)
	}
	s.fleet.propose(t, control.XactionCreate{Xaction: *job})

	view := s.state.View()
	m := view.Map()
	node, _ := m.Node(nodeB)
	bucket := view.Buckets()[0]
	buckets := []*ais.Bucket{bucket}
	s.redundancy.(*surveys).recent = map[ais.BucketID]tolerance.Bucket{bucket.ID: {}}
	user := &control.User{ID: "other", Name: "other", QuotaBytes: 1}
	refused := func(_ any, err error) string {
		if ais.IsKind(err, ais.Denied) || ais.NounOf(err) == control.NounXaction && ais.IsKind(err, ais.NotFound) {
			return ""
		}
		return "answered"
	}
	status := s.cluster
	operations := map[string]struct {
		secret string // what root is shown, and a stranger must not be
		call   func(*gate.Caller) string
	}{
		"Status":     {bucket.Name + `|/data`, func(c *gate.Caller) string { return jsonOf(t, status.Status(ctx, c)) }},
		"Mountpaths": {"/data", func(c *gate.Caller) string { disks, _ := status.Mountpaths(ctx, c, nodeB); return jsonOf(t, disks) }},
		"Moves":      {bucket.Name, func(c *gate.Caller) string { _, warnings, _ := status.Moves(ctx, c, nodeB); return jsonOf(t, warnings) }},
		"Losses":     {bucket.Name, func(c *gate.Caller) string { losses, _ := status.Losses(ctx, c, nodeB); return jsonOf(t, losses) }},
		"Candidates": {"garbage", func(c *gate.Caller) string { all, _ := status.Candidates(ctx, c); return jsonOf(t, all) }},
		"ShowJobs": {jobID, func(c *gate.Caller) string {
			return jsonOf(t, status.ShowJobs(ctx, c, view, view.Xactions(), time.Now()))
		}},
		"Usages":    {bucket.Name, func(c *gate.Caller) string { return jsonOf(t, status.Usages(ctx, c, buckets)) }},
		"Figures":   {bucket.Name + "|promised", func(c *gate.Caller) string { return jsonOf(t, status.Figures(ctx, c, buckets)) }},
		"UserUsage": {"bytes", func(c *gate.Caller) string { return jsonOf(t, status.UserUsage(ctx, c, user)) }},

		"RollbackQuotaWarnings": {"quota", func(c *gate.Caller) string { return jsonOf(t, status.RollbackQuotaWarnings(ctx, c, bucket)) }},
		"UsageOf": {"false", func(c *gate.Caller) string {
			all, _ := status.UsageOf(ctx, c, buckets)
			return jsonOf(t, all[0] == ais.BucketUsage{})
		}},

		"Usage":             {"answered", func(c *gate.Caller) string { return refused(status.Usage(ctx, c, bucket)) }},
		"Space":             {"answered", func(c *gate.Caller) string { return refused(status.Space(ctx, c)) }},
		"Outlook":           {"true", func(c *gate.Caller) string { return jsonOf(t, status.Outlook(ctx, c) != nil) }},
		"ClusterUsage":      {"answered", func(c *gate.Caller) string { return refused(status.ClusterUsage(ctx, c)) }},
		"Audit":             {"answered", func(c *gate.Caller) string { return refused(status.Audit(ctx, c, false)) }},
		"PlanRebalance":     {"answered", func(c *gate.Caller) string { return refused(status.PlanRebalance(ctx, c)) }},
		"Job":               {"answered", func(c *gate.Caller) string { return refused(status.Job(ctx, c, jobID)) }},
		"AllowJob":          {"answered", func(c *gate.Caller) string { return refused(nil, status.AllowJob(c, jobID)) }},
		"JobReceipt":        {"answered", func(c *gate.Caller) string { return refused(status.JobReceipt(ctx, c, jobID)) }},
		"CheckStopJob":      {"answered", func(c *gate.Caller) string { return refused(status.CheckStopJob(ctx, c, jobID)) }},
		"CheckMaintenance":  {"answered", func(c *gate.Caller) string { return refused(status.CheckMaintenance(ctx, c, m, node, true)) }},
		"CheckDecommission": {"answered", func(c *gate.Caller) string { return refused(status.CheckDecommission(ctx, c, m, node, true)) }},
		"CheckForget":       {"answered", func(c *gate.Caller) string { return refused(status.CheckForget(ctx, c, m, node, true)) }},
		"CheckForgetDisk":   {"answered", func(c *gate.Caller) string { return refused(status.CheckForgetDisk(ctx, c, nodeB, "/data", true)) }},
		"CheckStop": {"answered", func(c *gate.Caller) string {
			return refused(status.CheckStop(ctx, c, clusterstatus.StopQuestion{Nodes: []ais.NodeID{nodeB}}))
		}},
		"CheckRetirement": {"answered", func(c *gate.Caller) string {
			return refused(status.CheckRetirement(ctx, c, clusterstatus.DiskOrder{Node: nodeB, Verb: api.DisableMountpath, Change: api.MountpathChange{Path: "/data"}}))
		}},
		"PreviewRetirement": {"answered", func(c *gate.Caller) string {
			_, warnings, err := status.PreviewRetirement(ctx, c, nodeB, api.DisableMountpath, "/data")
			return refused(warnings, err)
		}},
		"CheckPolicyChange": {"answered", func(c *gate.Caller) string {
			changed := *bucket
			changed.Policy = "copies=3"
			return refused(status.CheckPolicyChange(ctx, c, bucket, &changed, false))
		}},
	}

	rootUser, _ := keys{s.state}.User(rootKey)
	root := auth.Identity{AccessKey: rootKey, Root: true, User: rootUser}
	stranger := auth.Identity{AccessKey: "stranger", User: &access.User{ID: "stranger", Name: "stranger"}}
	for name, op := range operations {
		toRoot := op.call(s.caller(t, root))
		toStranger := op.call(s.caller(t, stranger))
		for secret := range strings.SplitSeq(op.secret, "|") {
			if !strings.Contains(toRoot, secret) {
				t.Errorf("%s does not show %q to root: %s", name, secret, toRoot)
			}
			if strings.Contains(toStranger, secret) {
				t.Errorf("%s shows %q to a user without rights: %s", name, secret, toStranger)
			}
		}
	}

	withoutCaller := []string{"OwnStatus", "CaughtUp", "MisfitWarnings"} // each says why
	for method := range reflect.TypeFor[*clusterstatus.Service]().Methods() {
		if _, tested := operations[method.Name]; !tested && !slices.Contains(withoutCaller, method.Name) {
			t.Errorf("the operation %s needs a row in this test", method.Name)
		}
	}
}
