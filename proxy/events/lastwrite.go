package events

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
)

const (
	recordPatience = time.Second // for which writes wait until their time is recorded; also the pause after a failure
	recordsAtOnce  = 16
)

// LastWrites records in the control state when the buckets with expect_write were last written. So every node knows it
// without asking a disk or another node, whatever the size of the bucket and whichever nodes are away.
//
// A write within the bucket's WriteStep of the recorded time is not recorded. Any other waits for its record, so that a
// crash does not lose it. If the primary is slow, the write goes on and Run keeps trying.
type LastWrites struct {
	state *nodestate.State
	wake  chan struct{}
	mu    struct {
		sync.Mutex
		pending map[ais.BucketID]*unrecorded
	}
}

// unrecorded is the writes of one bucket that the control state does not cover yet.
type unrecorded struct {
	latest   time.Time
	patience time.Time     // until when they wait
	done     chan struct{} // closed when they are covered
}

func newLastWrites(state *nodestate.State) *LastWrites {
	w := &LastWrites{state: state, wake: make(chan struct{}, 1)}
	w.mu.pending = map[ais.BucketID]*unrecorded{}
	return w
}

// wrote notes that an object of b has just been written.
func (w *LastWrites) wrote(ctx context.Context, b *ais.Bucket) {
	if b.ExpectWriteSeconds == 0 {
		return
	}
	now := w.state.Time.Now()
	if w.covered(b.ID, now) {
		return
	}
	w.mu.Lock()
	u := w.mu.pending[b.ID]
	if u == nil {
		u = &unrecorded{patience: time.Now().Add(recordPatience), done: make(chan struct{})}
		w.mu.pending[b.ID] = u
	}
	u.latest = now
	w.mu.Unlock()
	flow.Wake(w.wake)
	flow.Pause(ctx, time.Until(u.patience), u.done)
}

// covered reports whether a write at a time needs no record. A recorded time in the future covers nothing.
func (w *LastWrites) covered(id ais.BucketID, at time.Time) bool {
	b, ok := w.state.BucketByID(id)
	if !ok || b.ExpectWriteSeconds == 0 {
		return true
	}
	recorded := time.UnixMilli(b.WrittenUnix)
	return at.Sub(recorded) < b.WriteStep() && recorded.Sub(w.state.Time.Now()) < b.ExpectWrite()
}

// Run records writes until ctx ends.
func (w *LastWrites) Run(ctx context.Context) error {
	for flow.Wait(ctx, w.wake) {
		w.mu.Lock()
		buckets := slices.Collect(maps.Keys(w.mu.pending))
		w.mu.Unlock()
		if flow.Each(ctx, recordsAtOnce, buckets, w.record) != nil && flow.Sleep(ctx, recordPatience) == nil {
			flow.Wake(w.wake)
		}
	}
	return nil
}

func (w *LastWrites) record(ctx context.Context, id ais.BucketID) error {
	w.mu.Lock()
	u := w.mu.pending[id]
	latest := u.latest
	w.mu.Unlock()
	if !w.covered(id, latest) {
		_, _, err := w.state.Propose(ctx, control.BucketWritten{ID: id, TimeUnix: latest.UnixMilli()})
		if err != nil && !ais.IsKind(err, ais.NotFound) {
			return err
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if u.latest.Equal(latest) || w.covered(id, u.latest) { // otherwise a later write has woken Run again
		delete(w.mu.pending, id)
		close(u.done)
	}
	return nil
}

// Metrics returns the collector for the buckets that expect writes. It reports them while exports returns true.
func (w *LastWrites) Metrics(exports func() bool) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help+" Only voters report it.", []string{"bucket"}, nil)
	}
	return &writeMetrics{state: w.state, exports: exports,
		overdue: desc("ais_bucket_write_overdue", "1 if a bucket with expect_write has had no write for that long, else 0."),
		last:    desc("ais_bucket_last_write_timestamp_seconds", "When a bucket with expect_write was last written, up to a minute early, or else when it got that property.")}
}

type writeMetrics struct {
	state         *nodestate.State
	exports       func() bool
	overdue, last *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (m *writeMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- m.overdue
	ch <- m.last
}

// Collect implements prometheus.Collector.
func (m *writeMetrics) Collect(ch chan<- prometheus.Metric) {
	if !m.exports() {
		return
	}
	now := m.state.Time.Now()
	for _, b := range m.state.View().VisibleBuckets() {
		if b.ExpectWriteSeconds == 0 {
			continue
		}
		overdue := 0.0
		if b.WriteOverdue(now) {
			overdue = 1
		}
		ch <- prometheus.MustNewConstMetric(m.overdue, prometheus.GaugeValue, overdue, b.Name)
		ch <- prometheus.MustNewConstMetric(m.last, prometheus.GaugeValue, float64(b.WrittenUnix)/1000, b.Name)
	}
}
