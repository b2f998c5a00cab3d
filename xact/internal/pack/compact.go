package pack

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
)

const (
	// automaticTurn is how long an automatic vacuum compacts sets before it looks at volumes again.
	automaticTurn = 30 * time.Second
	// compactPatience is how long a requested vacuum waits for the room that other targets are making.
	compactPatience = 30 * time.Second
)

// CompactionDue describes the coded sets that an automatic vacuum should compact. The reason is empty if there are none.
func CompactionDue(env *job.Env) (reason string, priority int) {
	if env.Compactor == nil {
		return "", 0
	}
	return env.Compactor.Due()
}

// Compact is the part of a vacuum that compacts this target's coded sets. It returns when the old sets are freed.
func Compact(ctx context.Context, env *job.Env, t *job.Task) error {
	if env.Compactor == nil {
		return nil
	}
	since := time.Now()
	r := Request(env, t, func(_, bytes int64) {
		since = time.Now()
		t.Done(0, bytes)
	})
	pass := func(ctx context.Context) (err error) {
		_, err = env.Compactor.Compact(ctx, r)
		return err
	}
	if r.Thorough = !job.Automatic(t.Job); !r.Thorough {
		if reason, _ := env.Compactor.Due(); reason == "" {
			return nil
		}
		r.Turn = automaticTurn
	}
	for {
		switch err := env.WhileUp(ctx, t, nil, pass); {
		case err == nil || ctx.Err() != nil:
			return err
		case !r.Thorough || errors.Is(err, job.ErrCannotFree): // a failed job would suspend the vacuum of volumes too
			env.Log.Warn("coded sets are compacted later", "err", err)
			return nil
		case !ais.IsKind(err, ais.Exhausted):
			return err
		case time.Since(since) > compactPatience:
			t.Leave("coded sets", err)
			return nil
		default:
			if err := t.Wait(ctx, err); err != nil {
				return err
			}
		}
	}
}

// Request returns what every pass of a Compactor needs. t is nil if another node runs the job.
func Request(env *job.Env, t *job.Task, done func(records, bytes int64)) job.CompactRequest {
	return job.CompactRequest{
		Done: done,
		Check: func(ctx context.Context, set ais.SetID) error {
			return CheckRoom(env.State.View().Map(), set, func(id ais.NodeID) ([]ais.MountpathID, error) { return env.Disks(ctx, id) })
		},
		Limit: func(ctx context.Context, encode func(sent func(int64)) error) error {
			return env.Compute(ctx, t, func() error {
				return encode(func(bytes int64) { _ = env.Transfer(ctx, t, bytes) }) // it fails only when ctx has ended
			})
		},
	}
}
