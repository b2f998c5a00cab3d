package xact

import (
	"github.com/ais/ais/control"
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/copybucket"
	"github.com/ais/ais/xact/deleteprefix"
	"github.com/ais/ais/xact/ec"
	"github.com/ais/ais/xact/expire"
	"github.com/ais/ais/xact/inspect"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/rebalance"
	"github.com/ais/ais/xact/rebuild"
	"github.com/ais/ais/xact/resilver"
	"github.com/ais/ais/xact/vacuum"
)

// The names that programs use through this package. Package job and the kinds' packages define them.

// The types of the job model.
type (
	Kind       = job.Kind
	Way        = job.Way
	Scope      = job.Scope
	Parameter  = job.Parameter
	Pass       = job.Pass
	Candidate  = job.Candidate
	Stage      = job.Stage
	Report     = job.Report
	Checkpoint = job.Checkpoint
)

// Kinds.
const (
	Convert      = convert.Name
	CopyBucket   = copybucket.Name
	DeletePrefix = deleteprefix.Name
	EC           = ec.Name
	Expire       = expire.Name
	Inspect      = inspect.Name
	Rebalance    = rebalance.Name
	Rebuild      = rebuild.Name
	Resilver     = resilver.Name
	Vacuum       = vacuum.Name
)

// Ways, scopes, stages and parameters.
const (
	Fleet       = job.Fleet
	Leased      = job.Leased
	Partitioned = job.Partitioned

	OfCluster = job.OfCluster
	OfBucket  = job.OfBucket
	OfVolume  = job.OfVolume
	OfTarget  = job.OfTarget

	Waiting  = job.Waiting
	Working  = job.Working
	Done     = job.Done
	Broken   = job.Broken
	Hopeless = job.Hopeless

	ParameterPrefix    = job.ParameterPrefix
	ParameterTo        = job.ParameterTo
	ParameterTarget    = job.ParameterTarget
	ParameterMountpath = job.ParameterMountpath
)

// CheckpointOf is job.CheckpointOf.
func CheckpointOf(x *control.Xaction) Checkpoint { return job.CheckpointOf(x) }
