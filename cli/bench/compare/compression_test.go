package compare

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/testport"
)

// These benchmarks need the programs of `make compare`. `make bench KIND=compression` runs them.

const compressionRounds = 3

var compressing = []string{"ais", "garage", "minio"}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// withCompressing runs use against one node of a product that compresses everything.
func withCompressing(b *testing.B, product string, use func(*cluster)) {
	o := Default()
	o.Program, o.Peers, o.Port = "../../../bin/ais", "../../../"+o.Peers, testport.Take(b, 10)
	dir, err := os.MkdirTemp("../../..", "bench-data.") // the temporary directory may be in memory
	must(b, err)
	defer func() { must(b, os.RemoveAll(dir)) }()
	runtime.LockOSThread() // as in Options.measure
	defer runtime.UnlockOSThread()
	c, err := o.newCluster(onNodes(product, 1), dir)
	must(b, err)
	c.compresses = true
	if product == "minio" {
		c.env = append(c.env, "MINIO_COMPRESSION_ENABLE=on", "MINIO_COMPRESSION_EXTENSIONS=", "MINIO_COMPRESSION_MIME_TYPES=*")
	}
	defer c.stop()
	must(b, c.start(b.Context()))
	if c.isAIS() {
		_, err := c.call(b.Context(), "bucket", "props", bucket, "compression=zstd")
		must(b, err)
	}
	use(c)
}

func (c *cluster) rate(b *testing.B, p bench.Plan, d time.Duration) *bench.Report {
	syscall.Sync()
	p.Warmup, p.Duration, p.Preload = 300*time.Millisecond, d, p.Op == bench.Get
	report, err := bench.Run(b.Context(), p)
	must(b, err)
	return report
}

// allocated returns the bytes that the filesystem has given to the files and folders of a cluster at rest.
func (c *cluster) allocated(b *testing.B) (sum float64) {
	// Servers reserve space after their start, and free what they have preallocated after writes.
	must(b, flow.Sleep(b.Context(), 12*time.Second))
	syscall.Sync()
	must(b, filepath.WalkDir(c.dir, func(path string, _ fs.DirEntry, _ error) error {
		var stat syscall.Stat_t
		if syscall.Lstat(path, &stat) == nil { // a temporary file may be gone
			sum += 512 * float64(stat.Blocks)
		}
		return nil
	}))
	return sum
}

func BenchmarkCompressionSpace(b *testing.B) {
	sets := newCorpus(b).sets()
	added := map[string]float64{}
	for _, product := range compressing {
		withCompressing(b, product, func(c *cluster) {
			empty := c.allocated(b)
			for _, kind := range slices.Sorted(maps.Keys(sets)) {
				for i, file := range sets[kind] {
					p := c.plan(row{prefix: fmt.Sprintf("%s/%d-", kind, i), op: bench.Get, size: int64(len(file)), keys: 1, conns: 1})
					p.Content = file
					must(b, c.store(b.Context(), p))
				}
			}
			added[product] = c.allocated(b) - empty
			b.Logf("%s: %.1f MiB", product, added[product]/(1<<20))
		})
	}
	for peer, most := range map[string]float64{"garage": 1.2, "minio": 1} {
		ratio := added["ais"] / added[peer]
		b.ReportMetric(ratio, "of-"+peer)
		if ratio > most {
			b.Errorf("%.2f times the space of %s, want at most %v", ratio, products[peer], most)
		}
	}
}

func BenchmarkCompressionRate(b *testing.B) {
	corpus := newCorpus(b)
	text := fileOf(65<<20, func() string { return corpus.logLine() + corpus.dumpRow() })
	loads := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r.op != bench.Get && r.op != bench.Put })
	rates := map[[2]string][]float64{} // by product and row
	for round := range compressionRounds {
		for i := range compressing {
			product := compressing[(i+round)%len(compressing)]
			withCompressing(b, product, func(c *cluster) {
				for _, r := range loads {
					p := c.plan(r)
					p.Content = text
					if r.op == bench.Get {
						p.Keys = min(p.Keys, 1000)
						must(b, c.store(b.Context(), p))
					}
					key := [2]string{product, r.name}
					rates[key] = append(rates[key], c.rate(b, p, r.duration(1500*time.Millisecond)).OpsPerSecond)
				}
			})
		}
	}
	for _, r := range loads {
		own := median(rates[[2]string{"ais", r.name}])
		for peer, least := range map[string]float64{"garage": 1, "minio": 0.5} {
			if strings.HasSuffix(r.name, "4KiB") {
				least = 2
			}
			ratio := own / median(rates[[2]string{peer, r.name}])
			b.Logf("%s: %s/s, %.2f times the rate of %s", r.name, number(own), ratio, products[peer])
			if ratio < least {
				b.Errorf("%s: %.2f times the rate of %s, want at least %v", r.name, ratio, products[peer], least)
			}
		}
	}
}

// BenchmarkCompressionOfRandomData compares the CPU time of short, alternating runs in a compressed and a plain bucket.
func BenchmarkCompressionOfRandomData(b *testing.B) {
	withCompressing(b, "ais", func(c *cluster) {
		for _, size := range []int64{4 << 10, 1 << 20, 16 << 20} {
			p := c.plan(row{prefix: fmt.Sprint(size, "/"), op: bench.Put, size: size, keys: 1 << 30, conns: 4})
			order := []string{bucket, "plain"}
			var ratios []float64
			for range 7 * compressionRounds {
				cpu := map[string]float64{}
				for _, p.Bucket = range order {
					cpu[p.Bucket] = c.rate(b, p, 500*time.Millisecond).ServerCPUPerOp
				}
				ratios = append(ratios, cpu[bucket]/cpu["plain"])
				slices.Reverse(order)
			}
			b.Logf("PUT %s: %.2f times the CPU time", bench.Bytes(size), median(ratios))
			if median(ratios) > 1.1 {
				b.Error("want at most 1.1")
			}
		}
	})
}
