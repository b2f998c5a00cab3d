package convert

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

var turn = rpc.Method[order, result]{Path: "/job/convert"}

func routes(env *job.Env) []rpc.Route {
	return []rpc.Route{turn.Handle(func(ctx context.Context, _ ais.NodeID, o order) (r result, err error) {
		if err := env.Reach(ctx, ais.ControlIndex(o.Index)); err != nil {
			return r, err
		}
		err = env.Under(ctx, job.Pass{Job: o.Job, Token: o.Token}, func(ctx context.Context) (err error) {
			r, err = serve(ctx, env, o)
			return err
		})
		return r, err
	})}
}

func serve(ctx context.Context, env *job.Env, o order) (r result, err error) {
	b, err := env.Bucket(ais.BucketID(o.Bucket))
	if err != nil {
		return r, err
	}
	if o.Unpack {
		r.Bytes, r.More, err = env.Recoder.Unpack(ctx, b.ID, env.State.View().Policy(b))
		return r, err
	}
	slots, err := ais.ReadSlotSet(o.Rewrite)
	if err != nil {
		return r, err
	}
	done, err := env.Recoder.Rewrite(ctx, b, slots)
	if r.Done, r.Objects, r.Bytes = done.Done.AppendTo(nil), done.Objects, done.Bytes; err != nil {
		r.Error = err.Error()
	}
	return r, nil
}
