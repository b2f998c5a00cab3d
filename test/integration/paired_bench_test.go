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

	"github.com/ais/ais/internal/flow"
)

const (
	lagWriters = 64
	lagPoll    = 50 * time.Millisecond
	lagSamples = 10 // a second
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

	// One reader awaits the samples in turn. That can overstate a lag, but its load does not grow with the lag.
	type sample struct {
		path         string
		acknowledged time.Time
	}
	samples, every := make(chan sample, 4*lagSamples*duration/time.Second), max(1, int(full/2/lagSamples))
	var reader sync.WaitGroup
	var lags []time.Duration
	reader.Go(func() {
		for s := range samples {
			awaitCopy(b, destination, s.path)
			lags = append(lags, time.Since(s.acknowledged))
		}
	})
	count, rate := putAtPace(b, source, "paired", duration, time.Duration(2*float64(time.Second)/full), func(n int, path string) {
		if n%every == 0 {
			samples <- sample{path, time.Now()}
		}
	})
	close(samples)
	if reader.Wait(); b.Failed() {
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

func awaitCopy(b *testing.B, c *raw, path string) {
	ctx, cancel := context.WithTimeout(b.Context(), hangMax)
	defer cancel()
	for !b.Failed() {
		r, err := c.do(ctx, call{method: http.MethodGet, path: path})
		if err == nil && r.status == http.StatusOK {
			return
		}
		if flow.Sleep(ctx, lagPoll) != nil {
			b.Errorf("%s has not arrived: %v, %v", path, r, err)
		}
	}
}
