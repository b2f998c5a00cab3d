package node

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/gate"
)

// jobCaller returns the caller as which a job acts.
func (n *node) jobCaller(ctx context.Context, started gate.Recorded) (*gate.Caller, error) {
	d := n.doors.Load()
	if d == nil {
		return nil, ais.Errorf(ais.Unavailable, "the node is starting")
	}
	return d.Jobs.Job(ctx, started), nil
}

// AllowJob implements runner.Access. It uses the buckets' current policies, so that a new Deny stops a running job.
func (n *node) AllowJob(ctx context.Context, job *control.Xaction, from, to *ais.Bucket, key string) error {
	c, err := n.jobCaller(ctx, job.Parameters)
	if err != nil {
		return err
	}
	if from, err = n.state.Bucket(from.ID, from.Revision); err != nil {
		return err
	}
	if to == nil {
		return c.Allow(gate.DeleteObject, gate.Resource{Bucket: from, Key: key, Remote: true})
	}
	if to, err = n.state.Bucket(to.ID, to.Revision); err != nil {
		return err
	}
	return c.AllowCopy(from, to, key)
}

// admitCopy implements everywhere.Config.Admit.
func (n *node) admitCopy(ctx context.Context, r *ais.PutRequest, a *ais.Attributes) error {
	c, err := n.jobCaller(ctx, nil)
	if err != nil {
		return err
	}
	return c.Admit(r, a)
}
