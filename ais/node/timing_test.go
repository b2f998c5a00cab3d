package node

import (
	"testing"
	"time"
)

func BenchmarkTimingInterruptedStart(b *testing.B) {
	for b.Loop() {
		took := interruptStarts(b, b.TempDir())
		b.ReportMetric(took.Seconds(), "exit-s")
		if took > 5*time.Second {
			b.Errorf("a start ended %v after it was interrupted, want at most 5s", took)
		}
	}
}
