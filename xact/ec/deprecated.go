package ec

import (
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

// Kind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use New.
var Kind = job.FromEnv(func(e *job.Env) job.Kind {
	return New(Needs{Convert: convert.Needs{Coder: pack.Coder{Sets: e.Sets, Home: e.Recoder, Disks: e.Disks}, Recoder: e.Recoder}, Volumes: e.Recoder})
})
