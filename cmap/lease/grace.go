package lease

import "time"

const (
	graceMax   = 4 * time.Second
	grantLeast = 2 * time.Second
)

// Grace returns the last part of a lease, which the primary does not grant. During it the node answers nothing, and its
// requests wait for a renewal. The primary may mark the node down, but does so only if the process seems to have ended.
func Grace(lease time.Duration) time.Duration {
	return min(graceMax, max(0, lease-grantLeast))
}
