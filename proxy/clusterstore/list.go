package clusterstore

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/listmerge"
	"github.com/ais/ais/target/replica"
)

// homes are the targets that are the home of any slot, by id.
func homes(m *cmap.Map) (ids []ais.NodeID, err error) {
	for _, n := range m.Members() {
		if n.State == cmap.Alive {
			ids = append(ids, n.ID)
		}
	}
	if len(ids) == 0 {
		return nil, ais.Errorf(ais.Unavailable, "no target is alive")
	}
	return ids, nil
}

// List gives one page of a bucket: of all homes under one map, or an error of kind Unavailable.
func (s *Store) List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return s.list(ctx, r, func() bool { return false })
}

// listPatience is how long ListPromptly passes over names that it does not show.
const listPatience = 5 * time.Second

// ListPromptly is List for a client that is waiting. Among very many delete markers it returns a short page, which may
// even be empty, and is truncated.
func (s *Store) ListPromptly(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	began := time.Now()
	return s.list(ctx, r, func() bool { return time.Since(began) >= listPatience })
}

func (s *Store) list(ctx context.Context, r *ais.ListRequest, late func() bool) (*ais.ListPage, error) {
	if r.Limit <= 0 {
		return &ais.ListPage{}, nil
	}
	if r.Bucket.Cached() && !r.CopiesOnly && s.config.ListBackend != nil {
		return s.config.ListBackend(ctx, r)
	}
	return ask(ctx, s, func(ctx context.Context, m *cmap.Map) (*ais.ListPage, error) {
		ids, err := homes(m)
		if err != nil {
			return nil, err
		}
		return listmerge.ListUntil(r, len(ids), late, func(asks []listmerge.Ask) ([]*ais.ListPage, error) {
			return flow.Gather(ctx, len(asks), func(ctx context.Context, i int) (*ais.ListPage, error) {
				q := &replica.ListHomed{Map: m.Version(), Request: asks[i].Request}
				return s.config.Lists.List(ctx, ids[asks[i].Source], q)
			})
		})
	})
}

// ListUploads gives one page of the open uploads of a bucket, as List does of objects.
func (s *Store) ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	if r.Limit <= 0 {
		return &ais.UploadPage{}, nil
	}
	return ask(ctx, s, func(ctx context.Context, m *cmap.Map) (*ais.UploadPage, error) {
		ids, err := homes(m)
		if err != nil {
			return nil, err
		}
		return listmerge.Uploads(r, len(ids), func(asks []listmerge.UploadAsk) ([]*ais.UploadPage, error) {
			return flow.Gather(ctx, len(asks), func(ctx context.Context, i int) (*ais.UploadPage, error) {
				q := &replica.ListHomed{Map: m.Version(), Uploads: &asks[i].Request}
				return s.config.Lists.ListUploads(ctx, ids[asks[i].Source], q)
			})
		})
	})
}
