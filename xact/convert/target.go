package convert

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

// replaceTurn is how long a target begins further sets before it reports its progress.
const replaceTurn = 5 * time.Second

var (
	turn         = rpc.Method[order, result]{Path: "/job/convert"}
	measureCoded = rpc.Method[codedQuery, codedBytes]{Path: "/job/convert-measure"}
)

func (n Needs) routes(env *job.Env) []rpc.Route {
	return []rpc.Route{measureCoded.Handle(n.serveCoded), turn.Handle(func(ctx context.Context, _ ais.NodeID, o order) (r result, err error) {
		if err := env.Reach(ctx, ais.ControlIndex(o.Index)); err != nil {
			return r, err
		}
		err = env.Under(ctx, job.Pass{Job: o.Job, Token: o.Token}, func(ctx context.Context) (err error) {
			r, err = n.serve(ctx, env, o)
			return err
		})
		return r, err
	})}
}

func (n Needs) serveCoded(_ context.Context, _ ais.NodeID, q codedQuery) (sum codedBytes, err error) {
	if n.Coded == nil {
		return sum, ais.Errorf(ais.Unavailable, "this node does not measure coded sets")
	}
	sets, err := n.Coded(ais.BucketID(q.Bucket))
	for set, live := range sets {
		data, parity, _ := set.Shape()
		if data == q.Data && parity == q.Parity {
			sum.Current += live
		} else {
			sum.Outdated += live
		}
	}
	return sum, err
}

func (n Needs) serve(ctx context.Context, env *job.Env, o order) (r result, err error) {
	b, err := env.Bucket(ais.BucketID(o.Bucket))
	if err != nil {
		return r, err
	}
	switch {
	case o.Replace && n.Coder.Compactor != nil:
		q := n.Coder.Request(env, nil, func(_, bytes int64) { r.Bytes += bytes })
		q.Convert, q.Turn = b.ID, replaceTurn
		r.More, err = n.Coder.Compactor.Compact(ctx, q)
	case o.Replace:
	case o.Unpack:
		r.Bytes, r.More, err = n.Recoder.Unpack(ctx, b.ID, env.State.View().Policy(b))
		return r, err
	default:
		r, err = n.rewrite(ctx, b, o.Rewrite)
	}
	if err != nil {
		r.Error, r.Full, r.Blocked = err.Error(), ais.IsKind(err, ais.Exhausted), errors.Is(err, pack.ErrCannotFree)
	}
	return r, nil
}

func (n Needs) rewrite(ctx context.Context, b *ais.Bucket, encoded []byte) (result, error) {
	slots, err := ais.ReadSlotSet(encoded)
	if err != nil {
		return result{}, err
	}
	done, err := n.Recoder.Rewrite(ctx, b, slots)
	return result{Done: done.Done.AppendTo(nil), Objects: done.Objects, Bytes: done.Bytes}, err
}
