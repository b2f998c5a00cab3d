package resilver

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = control.KindResilver

// Needs is what the kind needs from its node.
type Needs struct {
	Mover Mover
	NewID func() string // generates the id of a job
}

// Mover is this node's target as it moves slots among its disks.
type Mover interface {
	// Resilver returns the newest run, or nil if there was none since the node started.
	Resilver() *job.Resilver
	// Misplaced reports whether a slot is not on its assigned disk.
	Misplaced() bool
	// Changed is closed when a resilver run begins or ends, and on other changes of the target.
	Changed() <-chan struct{}
}

// New returns the kind. It follows each target's arrangement of disks.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Move misplaced data to its assigned disk",
		Way: job.Fleet, Scope: job.OfCluster, Startable: true,
		Parameters: []job.Parameter{{Name: job.ParameterTarget, Says: "the ID of one target; all targets by default"}},
		Tracker:    &job.Tracker{Track: n.track, OnTargets: true, Survey: survey},
	}
}

// Allowed reports whether a target with a configuration may move slots among its disks. While resilver.enabled is
// false it does so only for a job that waits for it.
func Allowed(v *control.View, id ais.NodeID, c *control.Config) bool {
	if v.ResilverStopped(id) {
		return false
	}
	return c.Get(control.ResilverEnabled).Bool() || slices.ContainsFunc(v.Xactions(), func(x *control.Xaction) bool {
		return x.Resilvers(id) && !x.State.Finished() && !x.Resilvered(id)
	})
}
