package miniometrics

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"github.com/ais/ais/api/client"
)

func TestEachPathHasItsSeries(t *testing.T) {
	requests := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ais_client_requests_total"}, []string{"front", "operation", "class"})
	for labels, n := range map[string]float64{"s3 UploadPart 2xx": 5, "s3 UploadPart 5xx": 2, "s3 Health 2xx": 9, "api UploadPart 2xx": 70} {
		requests.WithLabelValues(strings.Fields(labels)...).Add(n)
	}
	sizes := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "ais_bucket_bytes"}, []string{"bucket"})
	sizes.WithLabelValues("a").Set(3)
	sizes.WithLabelValues("b").Set(4)
	registry := prometheus.NewRegistry()
	registry.MustRegister(requests, sizes)
	own, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	cluster := func() Cluster {
		return Cluster{Healthy: true, DrivesOffline: 1, Total: 100, Free: 50, Room: &client.Room{Bytes: 20, CapacityBytes: 45}}
	}
	for call, c := range map[string]struct{ has, lacks string }{
		"v2/metrics/cluster": {`cluster_health_status{server="n"} 1|cluster_drive_offline_total{server="n"} 1|cluster_capacity_usable_free_bytes{server="n"} 20|` +
			`cluster_usage_total_bytes{server="n"} 7|s3_requests_total{api="putobjectpart",server="n"} 7|s3_requests_5xx_errors_total{api="putobjectpart",server="n"} 2`, `api="health"`},
		"v2/metrics/bucket":  {`bucket_usage_total_bytes{bucket="b",server="n"} 4`, "minio_cluster"},
		"metrics/v3":         {`api_requests_total{name="PutObjectPart",server="n",type="s3"} 7|cluster_health_drives_offline_count{server="n"} 1`, "minio_s3"},
		"metrics/v3/cluster": {`cluster_usage_buckets_total_bytes{bucket="a",server="n"} 3`, "minio_api"},
	} {
		var text strings.Builder
		for _, family := range translate(call, "n", own, cluster) {
			if _, err := expfmt.MetricFamilyToText(&text, family); err != nil {
				t.Fatal(err)
			}
		}
		for want := range strings.SplitSeq(c.has, "|") {
			if !strings.Contains(text.String(), "\nminio_"+want+"\n") || strings.Contains(text.String(), c.lacks) {
				t.Errorf("%s: want %s and no %s in:\n%s", call, want, c.lacks, &text)
			}
		}
	}
}
