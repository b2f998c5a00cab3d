package clusterstore

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/foldersize"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/replica"
)

var sumCall = rpc.Method[sumRequest, foldersize.Page]{Path: "/objects/sum", Rule: rpc.Rule{MaxBytes: 8 << 20}}

// FolderSizes adds up the next keys below a prefix at their homes. The bucket must be neither cached nor a snapshot.
func (s *Store) FolderSizes(ctx context.Context, b *ais.Bucket, prefix, after string) (foldersize.Page, error) {
	return ask(ctx, s, func(ctx context.Context, m *cmap.Map) (foldersize.Page, error) {
		ids, err := homes(m)
		if err != nil {
			return foldersize.Page{}, err
		}
		return foldersize.Gather(prefix, after, len(ids), func(sources []int, r foldersize.Range) ([]foldersize.Page, error) {
			q := sumRequest{Map: uint64(m.Version()), Bucket: uint64(b.ID), Revision: uint64(b.Revision), Range: r}
			return flow.Gather(ctx, len(sources), func(ctx context.Context, i int) (foldersize.Page, error) {
				home := ids[sources[i]]
				if home == s.config.Self {
					return s.serveSum(ctx, home, q)
				}
				return sumCall.Call(ctx, caller{s}, home, q)
			})
		})
	})
}

func (s *Store) serveSum(ctx context.Context, _ ais.NodeID, q sumRequest) (foldersize.Page, error) {
	b, err := s.config.Cluster.Bucket(ais.BucketID(q.Bucket), ais.ControlIndex(q.Revision))
	if err != nil {
		return foldersize.Page{}, err
	}
	return foldersize.Sum(q.Range, func(after string) (*ais.ListPage, error) {
		r := ais.ListRequest{Bucket: b, Prefix: q.Range.Prefix, After: after, Limit: ais.ListLimitMax}
		return s.config.Lists.List(ctx, s.config.Self, &replica.ListHomed{Map: ais.MapVersion(q.Map), Request: r})
	})
}
