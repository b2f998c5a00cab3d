package integration

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/block/initiator"
)

// freeAtOnce lets a single node remove emptied files, as a node of a cluster does. By default it keeps them for backups.
func (f *fleet) freeAtOnce() { f.set(map[string]string{"vacuum.copy_time": "0s"}) }

// BenchmarkSustainedOverwrites overwrites 1 GiB at random on one node that frees space at once. It fails if the mountpath
// ever holds twice that.
func BenchmarkSustainedOverwrites(b *testing.B) {
	b.Run("device", func(b *testing.B) {
		c := startISCSICluster(b, 1)
		d := c.create(api.DeviceCreate{Name: "bench", Size: benchDeviceSize})
		conn := openFilled(b, initiator.Config{Portal: c.portal, Target: d.Target}, benchDeviceSize)
		measureOverwrites(b, c.fleet, func(bytes int64) {
			randomWrites.run(b, conn, func(issued int64) bool { return issued/int64(randomWrites.size)*int64(d.ChunkSize) >= bytes })
		})
	})
	for _, size := range []int64{64 << 10, 1 << 20} {
		b.Run(fmt.Sprintf("objects-%dKiB", size>>10), func(b *testing.B) {
			f := startFleet(b, 1)
			newRaw(f.nodes[0]).makeBucket(b, "bench")
			putObjects(b, f.nodes[0], size, benchDeviceSize, func(i int64) int64 { return i })
			measureOverwrites(b, f, func(bytes int64) {
				putObjects(b, f.nodes[0], size, bytes, func(int64) int64 { return rand.Int64N(benchDeviceSize / size) })
			})
		})
	}
}

// putObjects writes so many bytes, in objects whose keys follow from their numbers.
func putObjects(b *testing.B, n *node, size, bytes int64, key func(i int64) int64) {
	var next atomic.Int64
	var workers sync.WaitGroup
	for range benchQueueDepth {
		workers.Go(func() {
			c, body := newRaw(n), make([]byte, size)
			for i := next.Add(1) - 1; i < bytes/size; i = next.Add(1) - 1 {
				if r, err := c.do(b.Context(), call{method: "PUT", path: fmt.Sprint("/bench/", key(i)), body: body}); err != nil || r.status != http.StatusOK {
					b.Errorf("put: %v, %v", r, err)
					return
				}
			}
		})
	}
	workers.Wait()
}

// measureOverwrites replaces the live data several times over, and then once more without vacuum.
func measureOverwrites(b *testing.B, f *fleet, overwrite func(bytes int64)) {
	const rounds = 5
	f.freeAtOnce()
	var peak, rate float64
	for i := range rounds {
		var use float64
		use, rate = overwriteOnce(f.nodes[0], overwrite)
		peak = max(peak, use)
		b.Logf("round %d: at most %.2f times the live data, %.0f MiB/s", i+1, use, rate)
	}
	f.set(map[string]string{"vacuum.garbage": "100%"})
	_, free := overwriteOnce(f.nodes[0], overwrite)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(peak, "peak-use/live")
	b.ReportMetric(rate/free, "rate/rate-without-vacuum")
	if peak >= 2 {
		b.Errorf("the mountpath held %.2f times the live data, want less than 2", peak)
	}
}

// overwriteOnce returns the peak use as a multiple of the live data, and the rate in MiB/s.
func overwriteOnce(n *node, overwrite func(bytes int64)) (use, rate float64) {
	done, tick := make(chan struct{}), time.NewTicker(50*time.Millisecond)
	defer tick.Stop()
	var sampling sync.WaitGroup
	sampling.Go(func() {
		for {
			select {
			case <-tick.C:
				use = max(use, float64(allocatedBytes(n.mountpath()))/benchDeviceSize)
			case <-done:
				return
			}
		}
	})
	began := time.Now()
	func() {
		defer close(done)
		overwrite(benchDeviceSize)
	}()
	sampling.Wait()
	return use, benchDeviceSize >> 20 / time.Since(began).Seconds()
}

// allocatedBytes returns what the files under a directory take of their filesystem, with preallocated space.
func allocatedBytes(dir string) (sum int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil { // or else the file has just been removed
			sum += info.Sys().(*syscall.Stat_t).Blocks * 512
		}
		return nil
	})
	return sum
}
