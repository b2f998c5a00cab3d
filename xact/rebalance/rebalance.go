package rebalance

import (
	"github.com/ais/ais/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = control.KindRebalance

// Kind follows the cluster map, which also says when the job is done.
var Kind = job.Kind{
	Name: Name, Says: "Recheck all targets and restore missing replicas",
	Way: job.Fleet, Scope: job.OfCluster, Startable: true, Preempted: true,
}
