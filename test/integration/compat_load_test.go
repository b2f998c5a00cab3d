package integration

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// upgradeLoad writes, overwrites, deletes and reads objects while a node is replaced.
type upgradeLoad struct {
	data    *releaseData
	bucket  string
	workers []*upgradeWorker
	running sync.WaitGroup
	ending  chan struct{}
}

type upgradeWorker struct {
	clients []*raw
	size    int64
	wake    chan struct{} // starts the next round without waiting for the interval
	rounds  atomic.Int64
	retries int

	mu     sync.Mutex    // for readers of checks other than the worker
	checks []compatCheck // the final state of each key
}

// largeInterval is the usual time between two rounds of a writer of large objects.
const largeInterval = 10 * time.Second

// startUpgradeLoad starts a writer of small objects and a writer of multi-MiB objects for each node.
func (d *releaseData) startUpgradeLoad(bucket string, largeInterval time.Duration) *upgradeLoad {
	d.configure("PUT /"+bucket, "")
	l, ctx := &upgradeLoad{data: d, bucket: bucket, ending: make(chan struct{})}, d.t.Context()
	for i := range d.fleet.nodes {
		// The intervals limit the amount of data, all of which is read again at every later stage.
		for size, interval := range map[int64]time.Duration{3000: sized(time.Second, time.Second/4), int64(2*i+2) << sized(19, 20): largeInterval} {
			w := &upgradeWorker{size: size, wake: make(chan struct{}, 1)}
			for _, n := range slices.Concat(d.fleet.nodes[i:], d.fleet.nodes[:i]) {
				w.clients = append(w.clients, newRaw(n))
			}
			l.workers = append(l.workers, w)
			l.running.Go(func() {
				for {
					if err := w.round(ctx, fmt.Sprintf("/%s/%d/%d", bucket, i, size)); err != nil && ctx.Err() == nil {
						d.t.Errorf("load: %v", err)
						return
					}
					select {
					case <-time.After(interval):
					case <-w.wake:
					case <-l.ending:
						return
					case <-ctx.Done():
						return
					}
				}
			})
		}
	}
	d.t.Cleanup(l.running.Wait)
	d.load = l
	return l
}

// round writes a new key and keeps, overwrites or deletes it. It then reads that key and an older one through another node.
func (w *upgradeWorker) round(ctx context.Context, prefix string) error {
	i := w.rounds.Load()
	v := value{fmt.Sprintf("%s/%d", prefix, i), 1, w.size + i}
	run := func(c compatCheck, clients []*raw) error {
		retries, err := c.run(ctx, clients...)
		w.retries += retries
		return err
	}
	put := func() error { return run(compatCall("PUT "+v.key, string(v.bytes())).wantStatus("200"), w.clients) }
	get, earlier := compatCall("GET "+v.key, ""), w.retries
	final, err := get.wantContent(v), put()
	switch {
	case err != nil || w.retries > earlier:
		// An attempt with an unknown outcome may still be applied, so this key must not change again.
	case i%4 == 1:
		v.number++
		final, err = get.wantContent(v), put()
	case i%4 == 3:
		final, err = get.wantStatus("404 NoSuchKey"), run(compatCall("DELETE "+v.key, "").wantStatus("204"), w.clients)
	}
	if err != nil {
		return err
	}
	w.mu.Lock()
	w.checks = append(w.checks, final)
	w.mu.Unlock()
	for _, c := range []compatCheck{final, w.checks[i/2]} {
		if err := run(c, w.clients[1:]); err != nil {
			return err
		}
	}
	w.rounds.Add(1)
	return nil
}

// advance waits until every worker has finished the given number of further rounds.
// It wakes a worker even during a round, so the caller's next step normally meets requests in flight.
func (l *upgradeLoad) advance(rounds int64) {
	t := l.data.t
	t.Helper()
	var want []int64
	for _, w := range l.workers {
		want = append(want, w.rounds.Load()+rounds)
	}
	eventually(t, compatWait, "the load makes progress", func() (err error) {
		if t.Failed() {
			t.FailNow()
		}
		for i, w := range l.workers {
			if got := w.rounds.Load(); got < want[i] {
				err = fmt.Errorf("worker %d finished %d of %d rounds", i, got, want[i])
				select {
				case w.wake <- struct{}{}:
				default:
				}
			}
		}
		return err
	})
}

// acknowledged returns the checks of the keys that are final so far.
func (l *upgradeLoad) acknowledged() (checks []compatCheck) {
	for _, w := range l.workers {
		w.mu.Lock()
		checks = append(checks, w.checks...)
		w.mu.Unlock()
	}
	return checks
}

// finish lets the current rounds end and adds every acknowledged write to the data set.
func (l *upgradeLoad) finish() {
	close(l.ending)
	l.running.Wait()
	l.data.load = nil
	keys, retries := 0, 0
	for _, w := range l.workers {
		l.data.expect(w.checks...)
		keys, retries = keys+len(w.checks), retries+w.retries
	}
	l.data.t.Logf("load: %d keys, %d retries", keys, retries)
}
