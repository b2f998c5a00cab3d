package rollout

import (
	"context"
	"log/slog"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

type fakeCluster struct {
	verdict   string
	degraded  bool
	unsettled bool
	repairing bool
}

func (f fakeCluster) Cluster(context.Context) (*client.Cluster, error) {
	status := &client.Cluster{State: "ok", Nodes: []client.Node{
		{ID: "one", Addresses: client.Addresses{Cluster: "ais-1.nodes:8081"}},
		{ID: "ten", Addresses: client.Addresses{Cluster: "ais-10.nodes:8081"}},
	}}
	if f.degraded {
		status.State = "degraded"
	}
	if f.unsettled {
		status.Map.Version++
	}
	return status, nil
}

func (f fakeCluster) OKToStop(_ context.Context, q client.StopQuery) (*client.StopCheck, error) {
	if !slices.Equal(q.Nodes, []string{"one"}) {
		return nil, ais.Errorf(ais.Invalid, "asked about %v", q.Nodes)
	}
	return &client.StopCheck{OK: f.verdict == "safe", Verdict: f.verdict, Repair: &client.Repair{Done: !f.repairing}}, nil
}

func TestMayStop(t *testing.T) {
	for cluster, want := range map[fakeCluster]bool{
		{verdict: "safe", degraded: true}:    true,
		{verdict: "unknown"}:                 false,
		{verdict: "unsafe", repairing: true}: false,
		{verdict: "unsafe", degraded: true}:  false,
		{verdict: "unsafe", unsettled: true}: false,
		{verdict: "unsafe"}:                  true,
	} {
		if err := MayStop(t.Context(), cluster, "ais-1"); (err == nil) != want {
			t.Errorf("%+v: got %v, want a stop: %t", cluster, err, want)
		}
	}
	if err := MayStop(t.Context(), fakeCluster{degraded: true}, "ais-2"); err != nil {
		t.Errorf("a pod that has not joined: %v", err)
	}
}

func TestReadinessDecidesOnlyIfTheClusterCannotBeAsked(t *testing.T) {
	for answer, want := range map[error]int{ErrUnasked: 2, ais.Errorf(ais.Precondition, "not safe"): 0} {
		c := Controller{MayStop: func(context.Context, string) error { return answer }, Log: slog.New(slog.DiscardHandler)}
		stops := 0
		for range 2 * unaskedMax {
			if c.mayStop(t.Context(), "ais-1") == nil {
				stops++
			}
		}
		if stops != want {
			t.Errorf("%v: %d stops, want %d", answer, stops, want)
		}
	}
}
