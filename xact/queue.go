package xact

import (
	"strings"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/replicate"
)

// Queue is the leased jobs that compete for worker slots. A runner has jobs.tasks slots for each queue, so a long import or a
// frozen remote delays only its like. The zero Queue has the jobs that use no remote.
type Queue struct{ kind, remote string }

// QueueOf returns the queue of a job.
func QueueOf(v *control.View, x *control.Xaction) Queue {
	location := x.Parameters[control.RemoteParameter]
	if x.Kind == replicate.Name {
		if b, ok := v.BucketByID(x.Scope.Bucket); ok {
			location = b.ReplicatesTo()
		}
	}
	if location == "" {
		return Queue{}
	}
	remote, _, _ := strings.Cut(location, "/")
	return Queue{x.Kind, remote}
}
