package jobneeds

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/proxy/gate"
)

// Access sends what jobs do through the node's gate.
type Access struct {
	State     *nodestate.State
	Gate      func() *gate.Gate     // nil while the node starts
	Envelopes func() gate.Envelopes // nil while the node starts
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

// AdmitCopy implements clusterstore.Config.Admit.
func (a Access) AdmitCopy(ctx context.Context, r *ais.PutRequest, attributes *ais.Attributes) error {
	c, err := a.caller(ctx, nil)
	if err != nil {
		return err
	}
	return c.Admit(r, attributes)
}

// AllowImport implements importbucket.Rules.
func (a Access) AllowImport(ctx context.Context, x *control.Xaction, b *ais.Bucket, key string, v *ais.VersionID, attributes *ais.Attributes) error {
	c, err := a.caller(ctx, x.Parameters)
	if err != nil {
		return err
	}
	return c.AllowImport(b, key, v, attributes)
}

// NewEnvelope implements importbucket.Rules.
func (a Access) NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error) {
	if e := a.Envelopes(); e != nil {
		return e.NewEnvelope(ctx, b, multipart, required)
	}
	return nil, ais.Errorf(ais.Unavailable, "the node is starting")
}

// OpenEnvelope implements importbucket.Rules.
func (a Access) OpenEnvelope(envelope []byte) (*sse.Key, error) {
	if e := a.Envelopes(); e != nil {
		return e.OpenEnvelope(envelope)
	}
	return nil, ais.Errorf(ais.Unavailable, "the node is starting")
}

// Removal implements removebucket.Removal.
type Removal struct {
	Access Access
	*control.Buckets
}

// AllowRemoval uses the starter's current policies, so that a new Deny or a revoked key stops a running job.
func (r Removal) AllowRemoval(ctx context.Context, x *control.Xaction, b *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error {
	c, err := r.starter(ctx, x)
	if err != nil {
		return err
	}
	return c.AllowRemoval(b, versions, uploads)
}

// MayDeleteAll implements removebucket.Unrestricted.
func (r Removal) MayDeleteAll(ctx context.Context, x *control.Xaction, b *ais.Bucket) bool {
	c, err := r.starter(ctx, x)
	return err == nil && c.MayDeleteAll(b)
}

func (r Removal) starter(ctx context.Context, x *control.Xaction) (*gate.Caller, error) {
	c, err := r.Access.caller(ctx, x.Parameters)
	if err != nil {
		return nil, err
	}
	return c, c.BecomeStarter(x.Parameters)
}
