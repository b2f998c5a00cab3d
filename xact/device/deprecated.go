package device

import "github.com/ais/ais/xact/job"

func needsOf(e *job.Env) Needs { return Needs{e.Chunks} }

// Clone takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use NewClone.
var Clone = job.FromEnv(func(e *job.Env) job.Kind { return NewClone(needsOf(e)) })

// Remove takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use NewRemove.
var Remove = job.FromEnv(func(e *job.Env) job.Kind { return NewRemove(needsOf(e)) })

// Trim takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use NewTrim.
var Trim = job.FromEnv(func(e *job.Env) job.Kind { return NewTrim(needsOf(e)) })
