package integration

import (
	"fmt"
	"net/http"
	"testing"
	"time"
)

// snapshotRig compares requests on three nodes. Each figure is the median of the ratios in alternating rounds.
type snapshotRig struct{ *batchRig }

func (r snapshotRig) create(b *testing.B, bucket string, versioned bool, keys int) {
	r.root.want(b, http.StatusCreated, bucket, `POST /v1/buckets {"name": "@", "policy": "copies=2"}`)
	if versioned {
		r.root.want(b, http.StatusOK, bucket, `PATCH /v1/buckets/@ {"versioning": "enabled"}`)
	}
	r.send(b, http.MethodPut, bucket, keys)
}

// send makes one request for each key.
func (r snapshotRig) send(b *testing.B, method, bucket string, keys int) {
	r.cpuMicros(b, 32, keys, func(i int) error {
		k := call{method: method, path: fmt.Sprintf("/%s/%07d", bucket, i)}
		if method == http.MethodPut {
			k.body = make([]byte, 100)
		}
		return drainReply(b, r.root, k, 0)
	})
}

func (r snapshotRig) take(b *testing.B, bucket string, number int) {
	r.root.want(b, http.StatusCreated, bucket, fmt.Sprintf(`POST /v1/buckets/@/snapshots {"name": "s%d"}`, number))
}

// timeRatio returns the time that do takes for one bucket, divided by that for another.
func timeRatio(b *testing.B, rounds int, one, other string, do func(bucket string, round int)) float64 {
	var ratios, times []float64
	for round := range rounds {
		began := time.Now()
		do(one, round)
		first := time.Since(began)
		do(other, round)
		ratios = append(ratios, first.Seconds()/(time.Since(began)-first).Seconds())
		times = append(times, first.Seconds()*1000)
	}
	b.ReportMetric(percentile(times, 50), "ms/"+one)
	b.ReportMetric(percentile(ratios, 50), "ratio")
	return percentile(ratios, 50)
}

func BenchmarkSnapshots(b *testing.B) {
	const keys = 10_000
	r := snapshotRig{startBatchRig(b)}
	r.create(b, "plain", false, keys)
	r.create(b, "kept", true, keys)
	for i := range 10 {
		r.send(b, http.MethodPut, "plain", keys)
		r.send(b, http.MethodPut, "kept", keys)
		r.take(b, "kept", i)
	}
	for name, snapshot := range map[string]string{"get-unchanged": "kept--s9", "get-overwritten": "kept--s0"} {
		b.Run(name, func(b *testing.B) {
			rate := timeRatio(b, 9, "kept", snapshot, func(bucket string, _ int) { r.send(b, http.MethodGet, bucket, keys) })
			if rate < 0.8 {
				b.Errorf("GETs from the snapshot have %.2f of the bucket's rate, want 0.8", rate)
			}
		})
	}
	b.Run("list", func(b *testing.B) {
		rate := timeRatio(b, 9, "plain", "kept", func(bucket string, _ int) {
			r.cpuMicros(b, 4, 400, func(int) error {
				return drainReply(b, r.root, call{method: http.MethodGet, path: "/" + bucket}, 100_000)
			})
		})
		if rate < 0.9 {
			b.Errorf("listings beside ten snapshots have %.2f of the rate, want 0.9", rate)
		}
	})
}

// BenchmarkSnapshotsAreTakenAtOnce has one node, which stores the million keys much sooner.
func BenchmarkSnapshotsAreTakenAtOnce(b *testing.B) {
	f := startFleet(b, 1)
	r := snapshotRig{&batchRig{fleet: f, root: newRaw(f.nodes[0])}}
	for bucket, keys := range map[string]int64{"thousand": 1000, "million": 1_000_000} {
		r.create(b, bucket, true, 0)
		p := benchPlan(f.nodes[0])
		p.Bucket = bucket
		p.Keys = keys
		p.Size = 100
		p.Conns = 128
		p.Prepare = true
		p.Duration = time.Second
		runBench(b, p)
	}
	slower := timeRatio(b, 51, "million", "thousand", func(bucket string, round int) { r.take(b, bucket, round) })
	if slower > 1.5 {
		b.Errorf("a snapshot of a million keys takes %.2f times as long, want at most 1.5", slower)
	}
}
