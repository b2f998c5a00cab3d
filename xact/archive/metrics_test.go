package archive

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// slowLister needs 300 ms for a bucket, so that a scrape counts 48.
type slowLister struct{}

func (slowLister) List(ctx context.Context, _ *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{}, flow.Sleep(ctx, 300*time.Millisecond)
}

func TestScrapesReachEveryBucketInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var buckets []*ais.Bucket
		for i := range 100 {
			buckets = append(buckets, &ais.Bucket{ID: ais.BucketID(i + 1), Name: fmt.Sprint("bucket", i)})
		}
		m := newMetrics(t.Context(), slowLister{}, func() []*ais.Bucket { return buckets })
		for scrape, want := range []int{48, 96, 100, 100} {
			samples := make(chan prometheus.Metric, len(buckets))
			m.Collect(samples)
			if len(samples) != want {
				t.Errorf("scrape %d: got %d buckets, want %d", scrape, len(samples), want)
			}
		}
	})
}
