package quota

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target"
	"github.com/ais/ais/test/nodetest"
)

func TestScrapeIsBoundedAndFindsTheLargestBuckets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const buckets = 2*reportedMax + 500
		c, measured := nodetest.New(t, 1), 0
		n := c.Nodes[0]
		m := &Meter{State: n.State, Network: n.Network.ByID(), Own: func(_ context.Context, q *target.UsageQuery) (*target.UsageShare, error) {
			share := &target.UsageShare{}
			for _, id := range q.Buckets {
				share.Buckets = append(share.Buckets, ais.BucketUsage{Usage: ais.Usage{Bytes: int64(id)}}) // later buckets are larger
			}
			measured += len(q.Buckets)
			return share, nil
		}}
		c.Start()
		limited := ais.Bucket{Name: "limited", Policy: "copies=1", Properties: map[string]string{ais.PropertyQuotaObjects: "1"}}
		c.Apply(control.BucketCreate{Bucket: limited})
		for i := 1; i < buckets; i++ {
			c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: fmt.Sprintf("b%04d", i), Policy: "copies=1"}})
		}
		registry := prometheus.NewRegistry()
		registry.MustRegister(m.Metrics(t.Context(), func() bool { return true }))
		var reported map[string]bool
		for range 3 {
			measured, reported = 0, map[string]bool{}
			families, err := registry.Gather()
			if err != nil {
				t.Fatal(err)
			}
			omitted := 0.0
			for _, f := range families {
				for _, sample := range f.Metric {
					switch f.GetName() {
					case "ais_bucket_bytes":
						reported[sample.Label[0].GetValue()] = true
					case "ais_bucket_usage_omitted":
						omitted = sample.Gauge.GetValue()
					}
				}
			}
			if measured > 2*reportedMax || len(reported) != reportedMax || omitted != buckets-reportedMax {
				t.Fatalf("a scrape measured %d buckets, reported %d and omitted %v", measured, len(reported), omitted)
			}
		}
		for i := buckets - reportedMax + 1; i < buckets; i++ {
			if name := fmt.Sprintf("b%04d", i); !reported[name] || !reported["limited"] {
				t.Fatalf("%s or the bucket with a quota is not reported", name)
			}
		}
	})
}
