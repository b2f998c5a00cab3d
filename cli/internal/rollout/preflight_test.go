package rollout

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/api/client"
)

// scriptedCluster goes through its steps, one for each question, and stays at the last. A step has the state of each
// pod's node, or is empty while the cluster does not answer. The node of a pod in the state vm is not the chart's.
type scriptedCluster struct {
	steps []string
	now   string
}

func (c *scriptedCluster) Cluster(context.Context) (*client.Cluster, error) {
	c.now = c.steps[0]
	if len(c.steps) > 1 {
		c.steps = c.steps[1:]
	}
	if c.now == "" {
		return nil, errors.New("connection refused")
	}
	status := &client.Cluster{}
	for i, state := range strings.Fields(c.now) {
		n := client.Node{ID: fmt.Sprint("n", i), State: state}
		n.Addresses.Cluster = fmt.Sprintf("ais-%d.ais-nodes.storage.svc:8081", i)
		switch state {
		case "vm":
			n.Addresses.Cluster = fmt.Sprintf("ais-%d.example.com:8081", i)
		case "unsettled":
			n.State = "out"
			status.Map.Version++
		}
		status.Nodes = append(status.Nodes, n)
	}
	return status, nil
}

func (c *scriptedCluster) OKToStop(_ context.Context, q client.StopQuery) (*client.StopCheck, error) {
	for i, state := range strings.Fields(c.now) {
		if state == "down" && q.Nodes[0] != fmt.Sprint("n", i) {
			return &client.StopCheck{Verdict: client.VerdictUnknown, Reasons: []string{"a node does not answer"}}, nil
		}
	}
	return &client.StopCheck{OK: true}, nil
}

func TestPreflight(t *testing.T) {
	for _, c := range []struct {
		steps   string
		restart bool
		want    string
		after   time.Duration
		unasked bool
	}{
		{steps: "alive alive", want: "<nil>"},
		{steps: "down alive alive", want: "<nil>"},
		{steps: "alive alive alive alive down", want: "ais-3 (node n3), ais-4 (node n4). Run 'ais cluster decommission NODE'"},
		{steps: "alive alive alive maintenance", want: "ais cluster decommission"},
		{steps: "alive alive alive decommission", want: "ais wait rebalance", after: preflightMax},
		{steps: "alive alive alive decommission,alive alive alive", want: "<nil>", after: stepEvery},
		{steps: "alive alive alive out", want: "<nil>"},
		{steps: "alive alive alive unsettled", want: "ais wait rebalance", after: preflightMax},
		{steps: "alive alive alive vm", want: "<nil>"},
		{steps: "vm vm vm vm", want: `none of its nodes runs in the StatefulSet "ais"`, after: askingMax, unasked: true},
		{steps: "down alive alive", restart: true, want: "ais-2 may not stop: a node does not answer", after: preflightMax},
		{steps: "alive alive down", restart: true, want: "<nil>"},
		{steps: "", want: "connection refused", after: askingMax, unasked: true},
		{steps: ",alive alive alive alive", want: "ais cluster decommission", after: stepEvery},
		{steps: "alive alive alive decommission,", want: "ais wait rebalance", after: preflightMax},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			cluster := &scriptedCluster{steps: strings.Split(c.steps, ",")}
			err := Preflight{Cluster: cluster, StatefulSet: "ais", Replicas: 3, Restart: c.restart}.Run(t.Context())
			if !strings.Contains(fmt.Sprint(err), c.want) || time.Since(start) != c.after || errors.Is(err, ErrUnasked) != c.unasked {
				t.Errorf("%+v: got %v after %s", c, err, time.Since(start))
			}
		})
	}
}
