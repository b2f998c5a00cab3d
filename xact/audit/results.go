package audit

import (
	"context"
	"encoding/json"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

var resultsCall = rpc.Method[resultsRequest, results]{Path: "/target/audit-results"}

// Results asks a target for the disks that it has finished in a job.
func Results(ctx context.Context, via rpc.Caller, target ais.NodeID, id string) ([]Result, error) {
	r, err := resultsCall.Call(ctx, via, target, resultsRequest{Job: id})
	return r.Disks, err
}

func (n Needs) routes(env *job.Env) []rpc.Route {
	return []rpc.Route{resultsCall.Handle(func(_ context.Context, _ ais.NodeID, q resultsRequest) (results, error) {
		if !inTable(env, q.Job) {
			return results{}, nil
		}
		return n.load(q.Job)
	})}
}

func inTable(env *job.Env, id string) bool {
	_, ok := env.State.View().Xaction(id)
	return ok
}

// load returns the stored results. Malformed ones count as none, so the disks are read again.
func (n Needs) load(id string) (r results, err error) {
	b, err := n.Store.Load(id)
	if err != nil || json.Unmarshal(b, &r) != nil {
		return results{}, err
	}
	return r, nil
}

func (n Needs) save(id string, r results) error {
	b, err := json.Marshal(r)
	if err == nil {
		err = n.Store.Save(id, b)
	}
	if err != nil { // another try would read the whole disk again, and most likely fail in the same way
		return ais.Errorf(ais.Precondition, "store the result: %w", err)
	}
	return nil
}
