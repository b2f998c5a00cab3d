package auditor

import (
	"context"
	"encoding/json"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/audit"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/test/nodetest"
)

// remote is every other target, each with one empty disk and no results of any job.
type remote struct{ Replicas }

func (remote) States(_ context.Context, _ ais.NodeID, q *replica.States) (*replica.Stated, error) {
	return &replica.Stated{Map: q.Map}, nil
}

func (remote) Call(_ context.Context, _ ais.NodeID, route string, _ []byte) ([]byte, error) {
	if route != "/node/stores" {
		return []byte{0x80}, nil // an empty MessagePack map
	}
	s := audit.Store{Mountpath: 1, Dir: "/a"}
	return json.Marshal([]audit.Store{s})
}

// ending ends each job as soon as it is created.
type ending struct {
	State
	as control.XactionState
}

func (e ending) Propose(ctx context.Context, c control.Command) (at ais.ControlIndex, r control.Result, err error) {
	at, r, err = e.State.Propose(ctx, c)
	for _, state := range []control.XactionState{control.XactionRunning, e.as} {
		if err == nil {
			at, r, err = e.State.Propose(ctx, control.XactionUpdate{ID: r.Xaction.ID, Revision: r.Xaction.Revision, State: state, Time: 1})
		}
	}
	return at, r, err
}

func deepAudit(t *testing.T, s State) (*audit.Verdict, error) {
	a := Auditor{State: s, Network: remote{}, Jobs: remote{}, Remote: remote{}}
	_, v, err := a.Audit(t.Context(), true)
	return v, err
}

func TestUnreadDiskIsNotProven(t *testing.T) {
	v, err := deepAudit(t, ending{nodetest.New(t, 1).Nodes[0].State, control.XactionCompleted})
	if err != nil || !slices.ContainsFunc(v.Findings, func(f audit.Finding) bool { return f.Severity == audit.Open && f.Rule == audit.RuleRecords }) {
		t.Errorf("got %+v, %v, want an open finding about records", v, err)
	}
}

func TestStoppedJobFailsTheAudit(t *testing.T) {
	if _, err := deepAudit(t, ending{nodetest.New(t, 1).Nodes[0].State, control.XactionAborted}); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("got %v, want Precondition", err)
	}
}
