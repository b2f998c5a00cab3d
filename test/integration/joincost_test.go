package integration

import (
	"fmt"
	"sync"
	"testing"
)

// BenchmarkJoinWithManyBuckets compares the CPU time of a joining node in clusters of 10,000 buckets and of one.
func BenchmarkJoinWithManyBuckets(b *testing.B) {
	const ratioMax = 1.2
	var few, many float64
	for b.Loop() {
		few += joinSeconds(b, 1)
		many += joinSeconds(b, 10_000)
	}
	b.ReportMetric(few/float64(b.N), "cpu-s/one")
	b.ReportMetric(many/float64(b.N), "cpu-s/many")
	b.ReportMetric(many/few, "ratio")
	if many/few > ratioMax {
		b.Errorf("the join takes %.2f times the CPU, want at most %.1f", many/few, ratioMax)
	}
}

// joinSeconds returns the CPU time of a second node from its start until the map is settled. One bucket has objects.
func joinSeconds(t testing.TB, buckets int) float64 {
	const clients = 16
	f := startFleet(t, 1)
	f.fillBucket("data", 200)
	var creating sync.WaitGroup
	for client := range clients {
		creating.Go(func() {
			c := newRaw(f.nodes[0])
			for i := 1 + client; i < buckets; i += clients {
				if err := makeBucket(t.Context(), c, fmt.Sprintf("bucket-%05d", i)); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	creating.Wait()
	joined := f.add()
	f.awaitSettled(hangMax)
	for _, n := range f.nodes {
		n.kill()
	}
	state := joined.cmd.ProcessState
	return (state.UserTime() + state.SystemTime()).Seconds()
}
