package removebucket

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

var step = rpc.Method[order, result]{Path: "/remove-bucket/step"}

func (n Needs) routes(env *job.Env) []rpc.Route {
	return []rpc.Route{step.Handle(func(ctx context.Context, _ ais.NodeID, o order) (done result, err error) {
		if err := env.Reach(ctx, ais.ControlIndex(o.Index)); err != nil {
			return done, err
		}
		err = env.Under(ctx, job.Pass{Job: o.Job, Token: o.Token}, func(ctx context.Context) error {
			return env.Compute(ctx, nil, func() (err error) {
				done, err = n.carryOut(ctx, env, o)
				return err
			})
		})
		return done, err
	})}
}

// carryOut runs on the target that has got an order.
func (n Needs) carryOut(ctx context.Context, env *job.Env, o order) (result, error) {
	x, ok := env.State.View().Xaction(o.Job)
	if !ok {
		return result{}, job.Refuse(ais.Precondition, "job %.100q has ended", o.Job)
	}
	run := job.ResumeRun(x, job.Report{ID: o.Job, Token: o.Token}, nil)
	r := &removal{Needs: n, env: env, task: run.Task, keys: homeKeys{env.Home, ais.MapVersion(o.Map)}}
	versions := func(ctx context.Context, b *ais.Bucket, page []ais.ListEntry) error {
		if !o.Deleting {
			return nil
		}
		return r.delete(ctx, b, page)
	}
	uploads := func(ctx context.Context, b *ais.Bucket, page []ais.Upload) error {
		if !o.Deleting {
			return nil
		}
		return r.abort(ctx, b, page)
	}
	next, more, err := r.nextVersions(ctx, o.After, versions)
	deleted, _, _ := run.Sum()
	if err == nil && !more {
		err = r.allUploads(ctx, uploads)
	}

	done := result{More: more, Next: next}
	done.Objects, done.Bytes, _ = run.Sum()
	done.Uploads = done.Objects - deleted
	if isTemporary(err) && done.Objects > 0 { // an error would hide the counts; the repeated order meets it again
		done.More = true
		done.Next = o.After
		return done, nil
	}
	return done, err
}

// homeKeys lists the keys of which this target is the home under one map.
type homeKeys struct {
	home    job.Home
	version ais.MapVersion
}

func (h homeKeys) List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return h.home.List(ctx, h.version, r)
}

func (h homeKeys) ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	return h.home.ListUploads(ctx, h.version, r)
}
