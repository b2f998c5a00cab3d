package dispatch

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/cluster/nodestate"
	"github.com/ais/ais/internal/request/gate"
)

// Access sends what jobs do through the node's gate.
type Access struct {
	State *nodestate.State
	Gate  func() *gate.Gate // nil while the node starts
}

func (a Access) caller(ctx context.Context, started gate.Recorded) (*gate.Caller, error) {
	g := a.Gate()
	if g == nil {
		return nil, ais.Errorf(ais.Unavailable, "the node is starting")
	}
	return g.Job(ctx, started), nil
}

// AllowJob implements job.Access. It uses the buckets' current policies, so that a new Deny stops a running job.
func (a Access) AllowJob(ctx context.Context, x *control.Xaction, from, to *ais.Bucket, key string) error {
	c, err := a.caller(ctx, x.Parameters)
	if err != nil {
		return err
	}
	if from, err = a.State.Bucket(from.ID, from.Revision); err != nil {
		return err
	}
	if to == nil {
		return c.Allow(gate.DeleteObject, gate.Resource{Bucket: from, Key: key, Remote: true})
	}
	if to, err = a.State.Bucket(to.ID, to.Revision); err != nil {
		return err
	}
	return c.AllowCopy(from, to, key)
}

// AdmitCopy implements everywhere.Config.Admit.
func (a Access) AdmitCopy(ctx context.Context, r *ais.PutRequest, attributes *ais.Attributes) error {
	c, err := a.caller(ctx, nil)
	if err != nil {
		return err
	}
	return c.Admit(r, attributes)
}
