package integration

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	aisnode "github.com/ais/ais/ais/node"
	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/mountpath/volume"
)

// BenchmarkGetAmongMany compares the CPU time of a random GET on a node with 10 million objects and on one with 10,000.
// Each iteration loads both for two seconds, in alternating order. The stores take 4 GB and about ten minutes to fill;
// AIS_MANY_DIR names a directory that keeps them, also half filled, for the next run. AIS_MANY_OBJECTS changes the larger
// count, and AIS_MEMORY is passed to both nodes.
func BenchmarkGetAmongMany(b *testing.B) {
	const ratioMax = 1.3
	dir := cmp.Or(os.Getenv("AIS_MANY_DIR"), b.TempDir())
	var plans []bench.Plan
	most, err := strconv.ParseInt(cmp.Or(os.Getenv("AIS_MANY_OBJECTS"), "10000000"), 10, 64)
	if err != nil {
		b.Fatal(err)
	}
	for i, count := range []int64{10_000, most} {
		n := startFilled(b, filepath.Join(dir, []string{"few", "many"}[i]), count)
		p := benchPlan(n)
		p.Size, p.Keys, p.Duration = manySize, count, 2*time.Second
		warm(b, n, p)
		plans = append(plans, p)
	}
	var micros, gets [2]float64
	for round := 0; b.Loop(); round++ {
		for _, i := range []int{round % 2, 1 - round%2} {
			r := runBench(b, plans[i])
			micros[i] += r.ServerCPUPerOp * float64(r.Operations)
			gets[i] += float64(r.Operations)
		}
	}
	few, many := micros[0]/gets[0], micros[1]/gets[1]
	b.ReportMetric(few, "few-µs/GET")
	b.ReportMetric(many, "many-µs/GET")
	if b.ReportMetric(many/few, "ratio"); many/few > ratioMax {
		b.Errorf("a GET takes %.1f µs among many objects and %.1f µs among few: ratio %.2f, want at most %.1f", many, few, many/few, ratioMax)
	}
}

// manySize is the size of each object.
const manySize = 100

func manyKey(k int64) string { return fmt.Sprintf("%s%010d", bench.Default().Prefix, k) }

func benchPlan(n *node) bench.Plan {
	p := bench.Default()
	p.Endpoint, p.AccessKey, p.SecretKey, p.PIDs = n.url(), rootKey, rootSecret, []int{n.cmd.Process.Pid}
	p.Warmup, p.ErrorMax = 100*time.Millisecond, 0
	return p
}

func runBench(t testing.TB, p bench.Plan) *bench.Report {
	t.Helper()
	r, err := bench.Run(t.Context(), p)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// warm brings a node to the state that a long run of random GETs would: the volumes are in the page cache, and the
// index cache holds as many rows as fit.
func warm(b *testing.B, n *node, p bench.Plan) {
	volumes, err := filepath.Glob(filepath.Join(n.mountpath(), ".ais", "volumes", "*.vol"))
	if err != nil {
		b.Fatal(err)
	}
	for _, name := range volumes {
		f, err := os.Open(name)
		if errors.Is(err, os.ErrNotExist) { // vacuumed since
			continue
		}
		if err != nil {
			b.Fatal(err)
		}
		_, err = io.Copy(io.Discard, f)
		if err := errors.Join(err, f.Close()); err != nil {
			b.Fatal(err)
		}
	}
	list := p
	list.Op, list.Conns, list.Warmup = bench.List, 1, 0
	for span := range (p.Keys + 999_999) / 1_000_000 { // each run starts at the first key of its prefix
		list.Prefix = fmt.Sprintf("%s%04d", p.Prefix, span)
		for list.Duration = time.Second / 2; ; list.Duration *= 2 {
			if r := runBench(b, list); r.Operations*int64(list.Page) >= min(p.Keys, 1_000_000) {
				break
			}
		}
	}
	runBench(b, p)
}

func restClient(t testing.TB, n *node) *client.Client {
	c, err := client.New(client.Options{Endpoint: n.url(), AccessKey: rootKey, Secret: rootSecret})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// startFilled starts a node on dir that holds count objects, named as package bench names them.
func startFilled(b *testing.B, dir string, count int64) *node {
	var args []string
	if memory := os.Getenv("AIS_MEMORY"); memory != "" {
		args = []string{"--memory", memory}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		b.Fatal(err)
	}
	n := startNodeIn(b, dir, args...)
	c := restClient(b, n)
	if _, err := c.Stat(b.Context(), bench.Default().Bucket, manyKey(count-1), ""); err == nil {
		return n
	}
	bucket, err := c.Bucket(b.Context(), bench.Default().Bucket)
	if ais.IsKind(err, ais.NotFound) {
		bucket, err = c.CreateBucket(b.Context(), client.BucketCreate{Name: bench.Default().Bucket})
	}
	if err != nil {
		b.Fatal(err)
	}
	id, err := strconv.ParseUint(bucket.ID, 10, 64)
	if err != nil {
		b.Fatal(err)
	}
	n.stop()
	cfg := aisnode.Default()
	cfg.Dir = filepath.Join(dir, "data")
	err = cfg.Validate()
	if err == nil {
		err = aisnode.Offline(b.Context(), cfg, aisnode.Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard}, false,
			func(ctx context.Context, _ string, st *volume.Store) error {
				return fillStore(ctx, st, ais.BucketID(id), count)
			})
	}
	if err != nil {
		b.Fatal(err)
	}
	n.start()
	return n
}

// fillStore writes objects as a PUT does, without HTTP. The index grows by its ordinary flushes and compactions.
func fillStore(ctx context.Context, st *volume.Store, bucket ais.BucketID, count int64) error {
	stored := sort.Search(int(count), func(k int) bool {
		_, err := st.Stat(bucket, manyKey(int64(k)), nil)
		return err != nil
	})
	var next atomic.Int64
	next.Store(max(0, int64(stored)-50_000)) // an interrupted run leaves gaps near its end
	var writers sync.WaitGroup
	errs := make([]error, 512)
	for w := range errs {
		writers.Go(func() {
			payload := make([]byte, manySize)
			for k := next.Add(1) - 1; k < count && errs[w] == nil; k = next.Add(1) - 1 {
				binary.LittleEndian.PutUint64(payload, uint64(k))
				tx, err := st.Begin(ctx, bucket, manyKey(k))
				if err == nil {
					_, err = tx.Put(volume.Entry{Payload: payload, ModifiedUnix: time.Now().UnixMilli(),
						Attributes: ais.Attributes{ETag: ais.ETag{Sum: md5.Sum(payload)}}})
					tx.End()
				}
				errs[w] = err
			}
		})
	}
	writers.Wait()
	return cmp.Or(errs...)
}
