package cache

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/cached/readcount"
)

var figuresCall = rpc.Method[figuresQuery, figures]{Path: "/cache/figures"}

// figuresMax is how long Figures waits for a node.
const figuresMax = 2 * time.Second

// counters are what this node has done for one bucket since it started.
type counters struct {
	hits, misses, hitBytes, missBytes, fetchedBytes, writtenBytes, evictedBytes, errors atomic.Int64

	reads  readcount.Table
	logged atomic.Int64 // the time of the last warning, in Unix nanoseconds
}

func (c *Cache) countersOf(b *ais.Bucket) *counters {
	found, ok := c.counters.Load(b.ID)
	if !ok {
		found, _ = c.counters.LoadOrStore(b.ID, new(counters))
	}
	return found.(*counters)
}

func (n *counters) figures() figures {
	return figures{n.hits.Load(), n.misses.Load(), n.hitBytes.Load(), n.missBytes.Load(), n.fetchedBytes.Load(), n.writtenBytes.Load(),
		n.evictedBytes.Load(), n.errors.Load()}
}

func (c *Cache) serveFigures(_ context.Context, _ ais.NodeID, q figuresQuery) (figures, error) {
	if found, ok := c.counters.Load(ais.BucketID(q.Bucket)); ok {
		return found.(*counters).figures(), nil
	}
	return figures{}, nil
}

// Figures adds up the counters of all nodes that answer.
func (c *Cache) Figures(ctx context.Context, b *ais.Bucket) (sum ais.CacheFigures) {
	ctx, cancel := context.WithTimeout(ctx, figuresMax)
	defer cancel()
	nodes, q := c.config.State.Map().Nodes(), figuresQuery{uint64(b.ID)}
	for _, f := range flow.Map(len(nodes), flow.Unlimited, func(i int) (f figures) {
		if n := &nodes[i]; n.ID == c.config.State.Self() {
			f, _ = c.serveFigures(ctx, n.ID, q)
		} else if n.State == cmap.Alive {
			f, _ = figuresCall.Call(ctx, c.config.Network, n.ID, q)
		}
		return f
	}) {
		sum.Add(ais.CacheFigures(f))
	}
	return sum
}

// Metrics returns the counters of this node.
func (c *Cache) Metrics() prometheus.Collector {
	m := &metrics{cache: c}
	add := func(name, help string, value func(*figures) int64) {
		m.series = append(m.series, series{prometheus.NewDesc(name, help, []string{"bucket"}, nil), value})
	}
	add("ais_cache_hits_total", "Reads of a cached bucket that a copy has served.", func(f *figures) int64 { return f.Hits })
	add("ais_cache_misses_total", "Reads of a cached bucket that its backend has served.", func(f *figures) int64 { return f.Misses })
	add("ais_cache_hit_bytes_total", "Bytes that hits have read.", func(f *figures) int64 { return f.HitBytes })
	add("ais_cache_miss_bytes_total", "Bytes that misses have read.", func(f *figures) int64 { return f.MissBytes })
	add("ais_cache_fetched_bytes_total", "Bytes downloaded from the backend, by misses and by prefetch.", func(f *figures) int64 { return f.FetchedBytes })
	add("ais_cache_written_bytes_total", "Bytes written to the backend.", func(f *figures) int64 { return f.WrittenBytes })
	add("ais_cache_evicted_bytes_total", "Bytes of the copies that evict has deleted.", func(f *figures) int64 { return f.EvictedBytes })
	add("ais_cache_backend_errors_total", "Requests that failed because the backend was unreachable, misconfigured or faulty.", func(f *figures) int64 { return f.Errors })
	return m
}

type metrics struct {
	cache  *Cache
	series []series
}

type series struct {
	desc  *prometheus.Desc
	value func(*figures) int64
}

func (m *metrics) Describe(to chan<- *prometheus.Desc) {
	for _, s := range m.series {
		to <- s.desc
	}
}

// Collect also forgets the buckets that are gone.
func (m *metrics) Collect(to chan<- prometheus.Metric) {
	view := m.cache.config.State.View()
	for id, count := range m.cache.counters.Range {
		b, ok := view.BucketByID(id.(ais.BucketID))
		if !ok || !b.Cached() {
			m.cache.counters.Delete(id)
			continue
		}
		f := count.(*counters).figures()
		for _, s := range m.series {
			to <- prometheus.MustNewConstMetric(s.desc, prometheus.CounterValue, float64(s.value(&f)), b.Name)
		}
	}
}
