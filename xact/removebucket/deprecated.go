package removebucket

import "github.com/ais/ais/xact/job"

// Kind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use New.
var Kind = job.FromEnv(func(e *job.Env) job.Kind { return New(Needs{Removal: e.Removal}) })
