package xact

import (
	"slices"
	"time"

	"github.com/ais/ais/xact/archive"
	"github.com/ais/ais/xact/audit"
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/device"
	"github.com/ais/ais/xact/ec"
	"github.com/ais/ais/xact/expire"
	"github.com/ais/ais/xact/importbucket"
	"github.com/ais/ais/xact/inspect"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/rebalance"
	"github.com/ais/ais/xact/rebuild"
	"github.com/ais/ais/xact/removebucket"
	"github.com/ais/ais/xact/replicate"
	"github.com/ais/ais/xact/resilver"
	"github.com/ais/ais/xact/vacuum"
)

// Way is how a kind is done.
//
// Deprecated: use job.Way.
type Way job.Way

// Scope is what a job of a kind is about.
//
// Deprecated: use job.Scope.
type Scope job.Scope

// Parameter is one of a kind's.
//
// Deprecated: use job.Parameter.
type Parameter job.Parameter

// Deprecated: use the constants of package job.
const (
	Fleet  = Way(job.Fleet)
	Leased = Way(job.Leased)

	OfCluster = Scope(job.OfCluster)
	OfBucket  = Scope(job.OfBucket)
	OfVolume  = Scope(job.OfVolume)
	OfTarget  = Scope(job.OfTarget)
)

func (w Way) String() string   { return job.Way(w).String() }
func (s Scope) String() string { return job.Scope(s).String() }

// Kind is the part of a job.Kind that describes it.
//
// Deprecated: use job.Kind.
type Kind struct {
	Name, Says           string
	Way                  Way
	Scope                Scope
	Startable            bool
	Parameters           []Parameter
	Exclusive, Preempted bool
	Window               time.Duration
	Tries                int
	Step                 time.Duration
	Batch                int
	Memory               int64
	Kept                 int
}

// Kinds is the table, by name.
//
// Deprecated: use All.
func Kinds() (all []Kind) {
	for _, k := range All() {
		described, _ := Find(k.Name)
		all = append(all, *described)
	}
	return all
}

// Find is the row of a kind.
//
// Deprecated: use Lookup.
func Find(name string) (*Kind, bool) {
	k, ok := Lookup(name)
	if !ok {
		return nil, false
	}
	described := &Kind{Name: k.Name, Says: k.Says, Way: Way(k.Way), Scope: Scope(k.Scope), Startable: k.Startable, Exclusive: k.Exclusive,
		Preempted: k.Preempted, Window: k.Window, Tries: k.Tries, Step: k.Step, Batch: k.Batch, Memory: k.Memory, Kept: k.Kept}
	for _, p := range k.Parameters {
		described.Parameters = append(described.Parameters, Parameter(p))
	}
	return described, true
}

// withReleased replaces the kinds that were released as variables, so that the results of All and Lookup still work with
// the deprecated fields of job.Env.
func withReleased(all []job.Kind) []job.Kind {
	for _, old := range []job.Kind{archive.Kind, archive.CleanKind, archive.StageKind, audit.Kind, convert.Kind, device.Clone, device.Remove,
		device.Trim, ec.Kind, expire.Kind, importbucket.Kind, inspect.Kind, rebalance.Kind, rebuild.Kind, removebucket.Kind, replicate.Kind,
		resilver.Kind, vacuum.Kind} {
		all[slices.IndexFunc(all, func(k job.Kind) bool { return k.Name == old.Name })] = old
	}
	return all
}
