package job

import (
	"context"

	"github.com/ais/ais"
)

// Sweep is what a requested vacuum does on one disk beyond the automatic rules.
type Sweep interface {
	// Garbage returns the volumes with more than a little garbage, whatever their age, and closes those that are open.
	Garbage(ctx context.Context, alive func()) ([]Garbage, error)
	// Unpurged returns the bytes of the tombstones that wait for their purge, or 0 if they are too few to matter.
	Unpurged(ctx context.Context) (int64, error)
	// Finish frees preallocated space and compacts the index.
	Finish(ctx context.Context) error
}

// Sweeper is an optional extension of Volumes. Without it a requested vacuum follows the automatic rules.
type Sweeper interface {
	// Sweeps returns the sweeps of the disks in service. The state tells them which buckets were removed.
	Sweeps(State) map[ais.MountpathID]Sweep
}
