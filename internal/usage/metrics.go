package usage

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
)

// gauge is a metric with one sample per bucket.
type gauge struct {
	desc  *prometheus.Desc
	value func(ais.BucketUsage, ais.Quota) (value int64, exported bool)
}

type collector struct {
	ctx     context.Context
	meter   *Meter
	exports func() bool
	gauges  []gauge
}

// Metrics returns a collector that measures all buckets at each scrape, while exports returns true and until ctx ends.
func (m *Meter) Metrics(ctx context.Context, exports func() bool) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help+" Only voters report it.", []string{"bucket"}, nil)
	}
	return &collector{ctx, m, exports, []gauge{
		{desc("ais_bucket_objects", "Objects in the bucket, not counting noncurrent versions."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.Objects, true }},
		{desc("ais_bucket_versions", "Object versions in the bucket, the current ones included."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.Versions, true }},
		{desc("ais_bucket_bytes", "Size of all object versions in the bucket, before replication and erasure coding."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.Bytes, true }},
		{desc("ais_bucket_upload_bytes", "Size of the parts of the bucket's open multipart uploads."),
			func(u ais.BucketUsage, _ ais.Quota) (int64, bool) { return u.UploadBytes, true }},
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
	buckets := c.meter.State.Buckets()
	all, err := c.meter.Usage(ctx, buckets)
	if err != nil {
		return // the node's other metrics are still wanted
	}
	for i, b := range buckets {
		quota := b.Quota()
		for _, g := range c.gauges {
			if value, ok := g.value(all[i], quota); ok {
				ch <- prometheus.MustNewConstMetric(g.desc, prometheus.GaugeValue, float64(value), b.Name)
			}
		}
	}
}
