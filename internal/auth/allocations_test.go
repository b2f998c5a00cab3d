// The race detector makes sync.Pool drop items at random, which adds allocations.
//go:build !race

package auth

import (
	"testing"
	"time"
)

// A good request costs at most two allocations, the adapter to fasthttp included.
func TestAuthenticateAllocations(t *testing.T) {
	now := time.Now()
	v, h := newTestVerifier(t), signedWire(t, now)
	if n := testing.AllocsPerRun(200, func() { authenticateWire(t, v, h, now) }); n > 2 {
		t.Errorf("Authenticate makes %v allocations, want at most 2", n)
	}
}
