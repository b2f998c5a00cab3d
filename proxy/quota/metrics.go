package quota

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
)

// gauge is a metric with one sample per bucket.
type gauge struct {
	desc  *prometheus.Desc
	value func(ais.BucketUsage, ais.Quota) (value int64, exported bool)
}

// reportedMax bounds the buckets that a scrape reports. It measures at most twice as many.
const reportedMax = 1000

type collector struct {
	ctx     context.Context
	meter   *Meter
	exports func() bool
	gauges  []gauge
	omitted *prometheus.Desc

	mu       sync.Mutex            // one scrape at a time
	reported map[ais.BucketID]bool // by the last scrape
	next     int                   // where in the list of buckets the next scrape looks for larger ones
}

// Metrics returns a collector that measures buckets at each scrape, while exports returns true and until ctx ends.
func (m *Meter) Metrics(ctx context.Context, exports func() bool) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help+" Only voters report it.", []string{"bucket"}, nil)
	}
	omitted := prometheus.NewDesc("ais_bucket_usage_omitted", "Buckets whose usage is not among the 1,000 that are reported. Only voters report it.", nil, nil)
	return &collector{ctx: ctx, meter: m, exports: exports, omitted: omitted, gauges: []gauge{
		{desc("ais_bucket_objects", "Objects in the bucket, not counting noncurrent versions."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.Objects, true }},
		{desc("ais_bucket_versions", "Object versions in the bucket, the current ones included."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.Versions, true }},
		{desc("ais_bucket_bytes", "Size of all object versions in the bucket, before replication and erasure coding."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.Bytes, true }},
		{desc("ais_bucket_upload_bytes", "Size of the parts of the bucket's open multipart uploads."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.UploadBytes, true }},
		{desc("ais_bucket_released_bytes", "The part of ais_bucket_bytes that is only in the bucket's archive; absent if it is 0."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.ReleasedBytes, u.ReleasedBytes > 0 }},
		{desc("ais_bucket_saved_bytes", "The part of ais_bucket_bytes that compression saves; absent if it is 0."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.SavedBytes, u.SavedBytes > 0 }},
		{desc("ais_bucket_usage_approximate", "1 while the bucket's usage is approximate; absent otherwise."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return 1, u.Approximate }},
		{desc("ais_bucket_quota_bytes", "The bucket's quota on bytes, if it has one."),
			func(_ ais.BucketUsage, q ais.Quota) (int64, bool) { return q.Bytes, q.Bytes > 0 }},
		{desc("ais_bucket_quota_objects", "The bucket's quota on objects, if it has one."),
			func(_ ais.BucketUsage, q ais.Quota) (int64, bool) { return q.Objects, q.Objects > 0 }},
	}}
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.omitted
	for _, g := range c.gauges {
		ch <- g.desc
	}
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	if !c.exports() {
		return
	}
	ctx, cancel := context.WithTimeout(c.ctx, 2*answerMax)
	defer cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	all := c.meter.State.Buckets()
	buckets := c.candidates(all)
	usage, err := c.meter.Usage(ctx, buckets)
	if err != nil {
		return // the node's other metrics are still wanted
	}
	rows := make([]measured, len(buckets))
	for i, b := range buckets {
		rows[i] = measured{b, usage[i], b.Quota()}
	}
	slices.SortFunc(rows, func(a, b measured) int {
		return cmp.Or(cmp.Compare(b.rank(), a.rank()), cmp.Compare(a.bucket.ID, b.bucket.ID))
	})
	rows = rows[:min(len(rows), reportedMax)]
	c.reported = make(map[ais.BucketID]bool, len(rows))
	for _, row := range rows {
		c.reported[row.bucket.ID] = true
		for _, g := range c.gauges {
			if value, ok := g.value(row.usage, row.quota); ok {
				ch <- prometheus.MustNewConstMetric(g.desc, prometheus.GaugeValue, float64(value), row.bucket.Name)
			}
		}
	}
	ch <- prometheus.MustNewConstMetric(c.omitted, prometheus.GaugeValue, float64(len(all)-len(rows)))
}

// candidates returns the buckets of the last scrape, and the next ones in turn that may displace them.
func (c *collector) candidates(all []*ais.Bucket) (buckets []*ais.Bucket) {
	for i, b := range all {
		if c.reported[b.ID] || (i+len(all)-c.next%len(all))%len(all) < reportedMax {
			buckets = append(buckets, b)
		}
	}
	c.next = (c.next + reportedMax) % max(len(all), 1)
	return buckets
}

type measured struct {
	bucket *ais.Bucket
	usage  ais.BucketUsage
	quota  ais.Quota
}

// rank puts the buckets with a quota first, and then the largest.
func (m measured) rank() uint64 {
	size := uint64(max(m.usage.Bytes+m.usage.UploadBytes, 0))
	if m.quota != (ais.Quota{}) {
		return 1<<63 | size
	}
	return size
}
