package pack

import (
	"context"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

// order asks a home to plan or to commit a set.
type order struct {
	Pass   job.Pass     `json:"pass"`
	Set    ais.SetID    `json:"set"`
	Bucket ais.BucketID `json:"bucket"`
	Cold   bool         `json:"cold"`
	Early  bool         `json:"early,omitempty"`
	Below  int          `json:"below,omitempty"`
	Round  string       `json:"round,omitempty"`
	Size   int64        `json:"size,omitempty"` // if not 0, a bound below ec.set_size
}

var (
	planSet   = rpc.Method[order, job.PackPlan]{Path: "/target/pack", Codec: rpc.JSON}
	commitSet = rpc.Method[order, rpc.None]{Path: "/target/commit-pack", Codec: rpc.JSON}
)

// Routes returns the calls of a Pass.
func (c Coder) Routes(env *job.Env) []rpc.Route {
	return []rpc.Route{
		planSet.Handle(func(ctx context.Context, _ ais.NodeID, o order) (plan job.PackPlan, err error) {
			config := env.Config()
			request := job.PackRequest{Run: fmt.Sprintf("%s/%d/%s", o.Pass.Job, o.Pass.Token, o.Round), Below: o.Below, Bucket: o.Bucket, Set: o.Set,
				Size: config.Get(control.ECSetSize).Size(), Idle: config.Get(control.ECIdle).Duration(), All: !o.Cold}
			if o.Early {
				request.Idle = AllClosed
			}
			if o.Size > 0 {
				request.Size = min(request.Size, o.Size)
			}
			err = env.Under(ctx, o.Pass, func(ctx context.Context) (err error) {
				plan, err = c.Home.Pack(ctx, request)
				return err
			})
			return plan, err
		}),
		commitSet.Handle(func(ctx context.Context, _ ais.NodeID, o order) (rpc.None, error) {
			return rpc.None{}, env.Under(ctx, o.Pass, func(ctx context.Context) error { return c.Home.CommitPack(ctx, o.Set) })
		}),
		encodeSet.Handle(func(ctx context.Context, _ ais.NodeID, o encodeOrder) (rpc.None, error) {
			return rpc.None{}, env.Under(ctx, job.Pass{Job: o.Job, Token: o.Token}, func(ctx context.Context) error {
				return c.encode(ctx, env, nil, ais.NodeID(o.Home), ais.SetID(o.Set), o.Size, func(int64) {})
			})
		}),
	}
}
