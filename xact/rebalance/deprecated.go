package rebalance

import (
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

func needsOf(e *job.Env) Needs { return Needs{e.Mover, e.CaughtUp} }

// Kind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use New.
var Kind = job.FromEnv(func(e *job.Env) job.Kind { return New(needsOf(e)) })

// Newest returns this target's progress in the newest rebalance.
//
// Deprecated: use Needs.Newest.
func Newest(env *job.Env, v *control.View) (job.Backfill, bool) { return needsOf(env).Newest(env, v) }
