package proxy

import (
	"testing"
	"time"
)

// At most one read per second waits for a silent home.
func BenchmarkTimingSilentHome(b *testing.B) {
	for b.Loop() {
		gateway, home, other, _ := trio(b, hedged)
		home.stuck()
		began := time.Now()
		readFortyTimes(b, gateway, other)
		took := time.Since(began)
		b.ReportMetric(took.Seconds(), "reads-s")
		if took > 5*time.Second {
			b.Errorf("40 reads took %v, want at most 5s", took)
		}
	}
}
