package transport_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
)

// TestMain fails if a test leaves a goroutine behind.
func TestMain(m *testing.M) {
	transport.NewMemoryNetwork = func() transport.MemoryNetwork { return transporttest.NewMemory() }
	goleak.VerifyTestMain(m)
}
