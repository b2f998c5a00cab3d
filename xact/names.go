package xact

import (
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

// The names of the kinds.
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

// The names of parameters.
const (
	ParameterPrefix    = job.ParameterPrefix
	ParameterTo        = job.ParameterTo
	ParameterTarget    = job.ParameterTarget
	ParameterMountpath = job.ParameterMountpath
)
