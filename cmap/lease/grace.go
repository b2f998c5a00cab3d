package lease

import (
	"time"

	"github.com/ais/ais/cmap/feature"
)

const (
	graceMax   = 4 * time.Second
	grantLeast = 2 * time.Second
)

// Grace returns the last part of a lease, which the primary does not grant. During it the node answers nothing, and its
// requests wait for a renewal. The primary may mark the node down, but does so only if the process seems to have ended.
// level is the cluster's command level.
func Grace(lease time.Duration, level uint32) time.Duration {
	if level < feature.LeaseGrace {
		return 0
	}
	return min(graceMax, max(0, lease-grantLeast))
}
