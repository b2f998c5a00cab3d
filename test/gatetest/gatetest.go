package gatetest

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/gate"
)

// Objects is a store that has all keys.
type Objects interface {
	gate.Opener
	Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error)
	Stat(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (*ais.Object, error)
	Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error)
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
}

// Config returns the parts of a gate that follow from a store and a table. Names keep no quotas, and the copies in
// cached buckets are never outdated. The test adds the other parts that it reaches.
func Config(objects Objects, buckets gate.BucketTable, judge gate.Judge, users access.Users) gate.Config {
	s := store{objects}
	return gate.Config{
		Objects:      s,
		Cache:        s,
		Source:       s.Open,
		DeleteAll:    s.deleteAll,
		PutAnywhere:  s.putAnywhere,
		Buckets:      table{buckets},
		Judge:        judge,
		Users:        users,
		Region:       "us-east-1",
		DefaultQuota: func() ais.Quota { return ais.Quota{} },
	}
}

// deleteWorkers is how many deletes of one batch run at once.
const deleteWorkers = 16

type store struct{ Objects }

func (s store) ListPromptly(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return s.List(ctx, r)
}

func (s store) deleteAll(ctx context.Context, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	return flow.Map(len(requests), deleteWorkers, func(i int) (o ais.DeleteOutcome) {
		o.Result, o.Err = s.Delete(ctx, requests[i])
		return o
	})
}

func (s store) putAnywhere(ctx context.Context, r *ais.PutRequest) error {
	_, err := s.Put(ctx, r)
	return err
}

func (store) Refresh(context.Context, *ais.Bucket, string) error { return nil }

func (store) Review(context.Context, *ais.Bucket, string) error { return nil }

func (s store) Present(ctx context.Context, b *ais.Bucket, key string) (bool, error) {
	_, err := s.Stat(ctx, b, key, nil)
	if ais.IsKind(err, ais.NotFound) {
		return false, nil
	}
	return err == nil, err
}

func (s store) StatListed(ctx context.Context, b *ais.Bucket, key string) (*ais.Object, error) {
	return s.Stat(ctx, b, key, nil)
}

type table struct{ gate.BucketTable }

func (table) KeepQuota(context.Context, string, ais.Quota) error { return nil }
