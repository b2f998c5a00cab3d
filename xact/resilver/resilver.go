package resilver

import (
	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = control.KindResilver

// Kind follows each target's arrangement of disks.
var Kind = job.Kind{
	Name: Name, Says: "Move misplaced data to its assigned disk",
	Way: job.Fleet, Scope: job.OfCluster, Startable: true,
	Parameters: []job.Parameter{{Name: job.ParameterTarget, Says: "the id of one target; all targets by default"}},
	Check:      check,
}

func check(s job.Start) error {
	if !s.View.ConfigOf(s.Job.Parameters[job.ParameterTarget]).Get(control.ResilverEnabled).Bool() {
		return job.Refuse(ais.Precondition, "resilver.enabled is false: nothing would move; set it to true first")
	}
	return nil
}
