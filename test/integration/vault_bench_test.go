package integration

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais/cli/bench"
)

// BenchmarkVault compares SSE-KMS under Vault with SSE-S3, for objects of 4 KiB on one node. It reports the median
// ratio of short runs in alternating order, so that a drift of the machine affects both.
func BenchmarkVault(b *testing.B) {
	const pairs = 31
	f := startFleet(b, 1, startVault(b).appRoleFlags()...)
	f.set(map[string]string{"s3.vault_key": "ais-default"})
	c := newRaw(f.nodes[0])
	p := benchPlan(f.nodes[0])
	p.Keys = 1000
	p.Warmup = 30 * time.Millisecond
	p.Duration = 250 * time.Millisecond
	p.Prepare = true
	for bucket, algorithm := range map[string]string{"vault": "aws:kms", "local": "AES256"} {
		c.makeBucket(b, bucket)
		c.want(b, http.StatusOK, bucket, defaultEncryption(algorithm, ""))
		p.Bucket = bucket
		runBench(b, p)
	}
	p.Prepare = false
	order := []string{"vault", "local"}
	for _, p.Op = range []bench.Operation{bench.Get, bench.Put} {
		var ratios []float64
		for range pairs {
			rates := map[string]float64{}
			for _, p.Bucket = range order {
				rates[p.Bucket] = runBench(b, p).OpsPerSecond
			}
			ratios = append(ratios, rates["vault"]/rates["local"])
			slices.Reverse(order)
		}
		ratio := percentile(ratios, 50)
		b.ReportMetric(ratio, string(p.Op)+"-ratio")
		b.Logf("%s: %.3f of the rate of SSE-S3; quartiles %.3f and %.3f", p.Op, ratio, percentile(ratios, 25), percentile(ratios, 75))
		if ratio < 0.95 {
			b.Errorf("%s: want at least 0.95", p.Op)
		}
	}
}
