package integration

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/internal/program/flow"
)

const (
	lagWriters = 64
	lagPoll    = 100 * time.Millisecond
	lagSamples = 20 // a second
)

// BenchmarkReplicationLag measures a node's rate of 4 KiB PUTs, and then writes at half of it to a bucket that replicates
// to a second node, for longer than a job's turn. The lag of a sampled key runs from its acknowledgement until the
// destination returns it. Each site has half of the CPUs, and the clients share those of the source.
func BenchmarkReplicationLag(b *testing.B) {
	const calibration, duration, goal = 10 * time.Second, 80 * time.Second, 5 * time.Second
	taskset, cpus := requireProgram(b, "taskset"), allowedCPUs(b)
	half := len(cpus) / 2
	site := func(cpus []string) *importRig {
		f := &fleet{t: b, whole: b, ids: map[*node]string{}}
		n := f.layOut()
		n.wrap = []string{taskset, "-c", strings.Join(cpus, ",")}
		n.start()
		return newImportRig(b, f, n)
	}
	pin := func(cpus []string) {
		importOK(b, exec.Command(taskset, "-apc", strings.Join(cpus, ","), strconv.Itoa(os.Getpid())).Run())
	}
	from, to := site(cpus[:half]), site(cpus[half:])
	pin(cpus[:half])
	defer pin(cpus)
	r, source, destination := replicateRig{from, to.local}, newRaw(from.asked), newRaw(to.asked)
	r.addRemote("second", to.asked.url(), rootKey, rootSecret)
	r.bind("paired")
	r.flush("", "paired")
	r.ais("bucket", "create", "alone")
	_, full := putAtPace(b, source, "alone", calibration, 0, func(int, string) {})

	var readers sync.WaitGroup
	var mu sync.Mutex
	var lags []time.Duration
	every := max(1, int(full/2/lagSamples))
	count, rate := putAtPace(b, source, "paired", duration, time.Duration(2*float64(time.Second)/full), func(n int, path string) {
		if acknowledged := time.Now(); n%every == 0 {
			readers.Go(func() {
				lag := awaitCopy(b, destination, path, acknowledged)
				mu.Lock()
				defer mu.Unlock()
				lags = append(lags, lag)
			})
		}
	})
	if readers.Wait(); b.Failed() {
		return
	}
	slices.Sort(lags)
	worst := lags[len(lags)-1]
	b.Logf("%.0f PUT/s alone; at %.0f PUT/s the lag of %d keys has p50 %v, p99 %v, max %v", full, rate, len(lags), lags[len(lags)/2], lags[len(lags)*99/100], worst)
	if b.ReportMetric(worst.Seconds(), "max-lag-s"); worst >= goal || rate < 0.49*full {
		b.Errorf("want a lag under %v at half the rate", goal)
	}
	r.awaitSynced("paired")
	wantKeyCount(b, to.asked, "paired", count)
}

func allowedCPUs(b *testing.B) (cpus []string) {
	var set unix.CPUSet
	importOK(b, unix.SchedGetaffinity(0, &set))
	for i := 0; len(cpus) < set.Count(); i++ {
		if set.IsSet(i) {
			cpus = append(cpus, strconv.Itoa(i))
		}
	}
	if len(cpus) < 2 {
		b.Fatal("each site needs a CPU of its own")
	}
	return cpus
}

// putAtPace writes new keys, one in each interval. Writers that have fallen behind catch up.
func putAtPace(b *testing.B, c *raw, bucket string, duration, interval time.Duration, done func(n int, path string)) (count int, perSecond float64) {
	var writers sync.WaitGroup
	var next atomic.Int64
	began, body := time.Now(), make([]byte, 4<<10)
	for range lagWriters {
		writers.Go(func() {
			for time.Since(began) < duration {
				n := next.Add(1) - 1
				_ = flow.Sleep(b.Context(), time.Duration(n)*interval-time.Since(began))
				path := fmt.Sprintf("/%s/%d", bucket, n)
				if r, err := c.do(b.Context(), call{method: http.MethodPut, path: path, body: body, hash: unsignedPayload}); err != nil || r.status != http.StatusOK {
					b.Errorf("PUT: %v, %v", r, err)
					return
				}
				done(int(n), path)
			}
		})
	}
	writers.Wait()
	return int(next.Load()), float64(next.Load()) / time.Since(began).Seconds()
}

// awaitCopy returns the time until a key is readable. It asks less often as that grows, so as not to add to it.
func awaitCopy(b *testing.B, c *raw, path string, since time.Time) time.Duration {
	ctx, cancel := context.WithTimeout(b.Context(), 10*time.Minute)
	defer cancel()
	for flow.Sleep(ctx, max(lagPoll, time.Since(since)/10)) == nil {
		if r, err := c.do(ctx, call{method: http.MethodGet, path: path}); err == nil && r.status == http.StatusOK {
			return time.Since(since)
		}
	}
	b.Errorf("%s has not arrived", path)
	return 0
}
