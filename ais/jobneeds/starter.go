package jobneeds

import (
	"context"
	"maps"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/job"
)

// Starter implements copyobjects.Starter and rollback.Starter. It uses the starter's current policies, so that a new Deny or a revoked key
// stops a running job.
type Starter struct{ Access Access }

func (s Starter) caller(ctx context.Context, started gate.Recorded) (*gate.Caller, error) {
	c, err := s.Access.caller(ctx, started)
	if err != nil {
		return nil, err
	}
	if err := c.BecomeStarter(started); err != nil {
		return nil, job.Refuse(ais.Denied, "the credentials that started the job are no longer valid")
	}
	return c, nil
}

// List implements copyobjects.Starter.
func (s Starter) List(ctx context.Context, started map[string]string, r *ais.ListRequest) (*ais.ListPage, error) {
	facts := maps.Clone(started)
	facts["s3:prefix"] = r.Prefix
	facts["s3:max-keys"] = strconv.Itoa(r.Limit)
	c, err := s.caller(ctx, facts)
	if err != nil {
		return nil, err
	}
	return c.List(r)
}

// Stat implements copyobjects.Starter.
func (s Starter) Stat(ctx context.Context, started map[string]string, b *ais.Bucket, key string) (*ais.Object, error) {
	c, err := s.caller(ctx, started)
	if err != nil {
		return nil, err
	}
	return c.Stat(gate.GetObject, gate.Resource{Bucket: b, Key: key, Remote: true, Latest: true})
}

// AllowCopy implements copyobjects.Starter.
func (s Starter) AllowCopy(ctx context.Context, started map[string]string, from *ais.Bucket, key string, o *ais.Object, to *ais.Bucket, as string) error {
	c, err := s.caller(ctx, started)
	if err != nil {
		return err
	}
	return c.AllowCopyOf(gate.Resource{Bucket: from, Key: key, Remote: true}, o, gate.Resource{Bucket: to, Key: as, Remote: true})
}

// AllowRestore implements rollback.Starter.
func (s Starter) AllowRestore(ctx context.Context, started map[string]string, b *ais.Bucket, source *ais.Object, a *ais.Attributes) error {
	c, err := s.caller(ctx, started)
	if err != nil {
		return err
	}
	return c.AllowRestore(b, source, a)
}

// AllowDelete implements copyobjects.Starter.
func (s Starter) AllowDelete(ctx context.Context, started map[string]string, b *ais.Bucket, key string) error {
	c, err := s.caller(ctx, started)
	if err != nil {
		return err
	}
	return c.Allow(gate.DeleteObject, gate.Resource{Bucket: b, Key: key, Remote: true})
}
