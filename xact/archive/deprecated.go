package archive

import (
	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
)

type index struct{ env *job.Env }

func (i index) HoldsArchived(b *ais.Bucket, s ais.ArchiveState) bool {
	return i.env.HoldsArchived(b, s)
}

func needsOf(e *job.Env) Needs { return Needs{Store: e.ImportStore, Index: index{e}, Remote: e.Remote} }

// Kind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use New.
var Kind = job.FromEnv(func(e *job.Env) job.Kind { return New(needsOf(e)) })

// StageKind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use NewStage.
var StageKind = job.FromEnv(func(e *job.Env) job.Kind { return NewStage(needsOf(e)) })

// CleanKind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use NewClean.
var CleanKind = job.FromEnv(func(e *job.Env) job.Kind { return NewClean(needsOf(e)) })
