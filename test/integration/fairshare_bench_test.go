package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/ais/ais/cli/bench"
)

// BenchmarkFairShare compares the median time of a quiet user's PUT on three idle nodes with that beside 2,000 busy
// connections of another user to the same node. It also compares that user's throughput with what it gets alone on 64
// connections without limits.fair_share.
func BenchmarkFairShare(b *testing.B) {
	const ratioMax = 10
	f := startFleet(b, 3)
	f.awaitSettled(agreeMax)
	run := func(args ...string) []byte { // in another process, whose scheduler does not delay the quiet user
		cmd := exec.CommandContext(b.Context(), program, args...)
		cmd.Env = append(os.Environ(), "AIS_ENDPOINT="+f.nodes[0].url(), "AIS_ACCESS_KEY="+rootKey, "AIS_SECRET_KEY="+rootSecret)
		out, err := cmd.Output()
		if err != nil {
			b.Errorf("%s: %v", args, err)
		}
		return out
	}
	quiet := newRaw(f.nodes[0])
	quiet.key, quiet.secret = "QUIETUSER", "the-secret-of-a-quiet-user"
	run("user", "create", "quiet", "--access-key", quiet.key, "--secret-key", quiet.secret)
	run("bench", "--prepare", "--keys", "2000", "--duration", "10ms", "--warmup", "0s")
	quiet.makeBucket(b, "quiet")
	for b.Loop() {
		idle := medianPut(b, quiet, 0)
		b.ReportMetric(idle, "idle-ms")
		for _, op := range []string{"get", "put"} {
			load := func(connections, warmup string) float64 {
				var r bench.Report
				if err := json.Unmarshal(run("bench", "--json", "--op", op, "--keys", "2000", "--conns", connections, "--warmup", warmup, "--duration", "3s"), &r); err != nil {
					b.Error(err)
				}
				return float64(r.Operations) / 3
			}
			f.set(map[string]string{"limits.fair_share": "false"})
			alone, shared := load("64", "500ms"), make(chan float64, 1)
			f.set(map[string]string{"limits.fair_share": "true"})
			go func() { shared <- load("2000", "2s") }()
			ratio := medianPut(b, quiet, 2*time.Second) / idle
			b.Logf("beside %s: %.1f times the idle %.2f ms; the busy user has %.0f requests a second, and alone %.0f", op, ratio, idle, <-shared, alone)
			if b.ReportMetric(ratio, op+"-ratio"); ratio > ratioMax {
				b.Errorf("want at most %d times", ratioMax)
			}
		}
	}
}

// medianPut sends up to 50 PUTs a second, and returns their median time in milliseconds over the 3 s after warmup.
func medianPut(b *testing.B, c *raw, warmup time.Duration) float64 {
	var took []float64
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for i, began := 0, time.Now(); len(took) == 0 || time.Since(began) < warmup+3*time.Second; i++ {
		<-tick.C
		start := time.Now()
		if c.put(b, "quiet", fmt.Sprint(i), make([]byte, 4<<10)); time.Since(began) > warmup {
			took = append(took, time.Since(start).Seconds()*1000)
		}
	}
	return percentile(took, 50)
}
