package miniometrics

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	dto "github.com/prometheus/client_model/go"

	"github.com/ais/ais/api/client"
)

// series is one of MinIO's series, in versions 2 and 3 of its metrics. Either name may be "".
type series struct {
	v2      string
	v2Paths string // the last elements of the paths that have it
	v3      string
	v3Path  string // below metrics/v3; a scrape of any folder above it has the series too
	counter bool
	value   source
}

// source returns the samples of a series, by the value of its label. That is "" if it has none.
type source struct {
	label   string // "bucket", "api" or "drive"
	samples func(*scrape) map[string]float64
}

func all() []series {
	const health, usage = "cluster/health", "cluster/usage/objects"
	const bucketUsage, api, drive = "cluster/usage/buckets", "api/requests", "system/drive"
	healthy := ofCluster(func(c Cluster) float64 {
		if c.Healthy {
			return 1
		}
		return 0
	})
	capacity := ofRoom(func(r *client.Room) int64 { return r.CapacityBytes })
	room := ofRoom(func(r *client.Room) int64 { return r.Bytes })
	return []series{
		{"cluster_health_status", "cluster", "cluster_erasure_set_overall_health", "cluster/erasure-set", false, healthy},
		{"cluster_health_erasure_set_status", "cluster", "cluster_erasure_set_health", "cluster/erasure-set", false, healthy},
		{"cluster_nodes_online_total", "cluster", "cluster_health_nodes_online_count", health, false, ofCluster(func(c Cluster) int { return c.NodesOnline })},
		{"cluster_nodes_offline_total", "cluster", "cluster_health_nodes_offline_count", health, false, ofCluster(func(c Cluster) int { return c.NodesOffline })},
		{"cluster_drive_online_total", "cluster", "cluster_health_drives_online_count", health, false, ofCluster(func(c Cluster) int { return c.DrivesOnline })},
		{"cluster_drive_offline_total", "cluster", "cluster_health_drives_offline_count", health, false, ofCluster(func(c Cluster) int { return c.DrivesOffline })},
		{"cluster_disk_online_total", "cluster", "", "", false, ofCluster(func(c Cluster) int { return c.DrivesOnline })}, // the names until 2023
		{"cluster_disk_offline_total", "cluster", "", "", false, ofCluster(func(c Cluster) int { return c.DrivesOffline })},
		{"cluster_drive_total", "cluster", "cluster_health_drives_count", health, false, ofCluster(func(c Cluster) int { return c.DrivesOnline + c.DrivesOffline })},
		{"cluster_capacity_raw_total_bytes", "cluster", "cluster_health_capacity_raw_total_bytes", health, false, ofCluster(func(c Cluster) int64 { return c.Total })},
		{"cluster_capacity_raw_free_bytes", "cluster", "cluster_health_capacity_raw_free_bytes", health, false, ofCluster(func(c Cluster) int64 { return c.Free })},
		{"cluster_capacity_usable_total_bytes", "cluster", "cluster_health_capacity_usable_total_bytes", health, false, capacity},
		{"cluster_capacity_usable_free_bytes", "cluster", "cluster_health_capacity_usable_free_bytes", health, false, room},
		{"cluster_bucket_total", "cluster", "cluster_usage_objects_buckets_count", usage, false, ofCluster(func(c Cluster) int { return c.Buckets })},
		{"cluster_usage_total_bytes", "cluster", "cluster_usage_objects_total_bytes", usage, false, total("ais_bucket_bytes")},
		{"cluster_usage_object_total", "cluster", "cluster_usage_objects_count", usage, false, total("ais_bucket_objects")},
		{"cluster_usage_version_total", "cluster", "cluster_usage_objects_versions_count", usage, false, total("ais_bucket_versions")},

		{"bucket_usage_total_bytes", "bucket", "cluster_usage_buckets_total_bytes", bucketUsage, false, by("bucket", "bucket", "ais_bucket_bytes")},
		{"bucket_usage_object_total", "bucket", "cluster_usage_buckets_objects_count", bucketUsage, false, by("bucket", "bucket", "ais_bucket_objects")},
		{"bucket_usage_version_total", "bucket", "cluster_usage_buckets_versions_count", bucketUsage, false, by("bucket", "bucket", "ais_bucket_versions")},
		{"bucket_quota_total_bytes", "bucket", "cluster_usage_buckets_quota_total_bytes", bucketUsage, false, by("bucket", "bucket", "ais_bucket_quota_bytes")},

		{"s3_requests_total", "cluster node", "api_requests_total", api, true, requests()},
		{"s3_requests_errors_total", "cluster node", "api_requests_errors_total", api, true, requests("4xx", "5xx")},
		{"s3_requests_4xx_errors_total", "cluster node", "api_requests_4xx_errors_total", api, true, requests("4xx")},
		{"s3_requests_5xx_errors_total", "cluster node", "api_requests_5xx_errors_total", api, true, requests("5xx")},
		{"s3_requests_inflight_total", "cluster node", "api_requests_inflight_total", api, false, total("ais_front_requests_in_flight")},
		{"s3_traffic_received_bytes", "cluster node", "api_requests_traffic_received_bytes", api, true, total("ais_client_received_bytes_total")},
		{"s3_traffic_sent_bytes", "cluster node", "api_requests_traffic_sent_bytes", api, true, total("ais_client_sent_bytes_total")},

		{"node_drive_total_bytes", "node resource", "system_drive_total_bytes", drive, false, by("drive", "mountpath", "ais_store_total_bytes")},
		{"node_drive_free_bytes", "node", "system_drive_free_bytes", drive, false, by("drive", "mountpath", "ais_store_free_bytes")},
		{"node_drive_used_bytes", "node resource", "system_drive_used_bytes", drive, false, source{"drive", usedBytes}},
		{"node_process_starttime_seconds", "cluster node", "system_process_start_time_seconds", "system/process", false, total("process_start_time_seconds")},
		{"node_process_resident_memory_bytes", "cluster node", "system_process_resident_memory_bytes", "system/process", false, total("process_resident_memory_bytes")},
		{"node_process_cpu_total_seconds", "cluster node", "system_process_cpu_total_seconds", "system/process", true, total("process_cpu_seconds_total")},
		{"node_file_descriptor_open_total", "cluster node", "system_process_file_descriptor_open_total", "system/process", false, total("process_open_fds")},
		{"node_file_descriptor_limit_total", "cluster node", "system_process_file_descriptor_limit_total", "system/process", false, total("process_max_fds")},
	}
}

// nameAt returns the name of the series at a path below /minio/, or "" if that has none. Each path has its own series, so that
// the jobs for several paths count nothing twice.
func (s *series) nameAt(call string) string {
	if folder, isV3 := strings.CutPrefix(call, "metrics/v3"); isV3 && strings.HasPrefix("/"+s.v3Path+"/", folder+"/") {
		return s.v3
	}
	if call == "prometheus/metrics" || slices.Contains(strings.Fields(s.v2Paths), strings.TrimPrefix(call, "v2/metrics/")) {
		return s.v2
	}
	return ""
}

// translate returns MinIO's series for a path below /minio/.
func translate(call, server string, own []*dto.MetricFamily, cluster func() Cluster) (families []*dto.MetricFamily) {
	from := &scrape{own: own, cluster: cluster}
	for _, s := range all() {
		name := s.nameAt(call)
		if name == "" {
			continue
		}
		family := &dto.MetricFamily{Name: new("minio_" + name), Type: dto.MetricType_GAUGE.Enum()}
		if s.counter {
			family.Type = dto.MetricType_COUNTER.Enum()
		}
		samples := s.value.samples(from)
		for _, key := range slices.Sorted(maps.Keys(samples)) {
			family.Metric = append(family.Metric, &dto.Metric{Label: labelsOf(s.value.label, key, server, strings.HasPrefix(call, "metrics/v3")),
				Gauge: &dto.Gauge{Value: new(samples[key])}, Counter: &dto.Counter{Value: new(samples[key])}})
		}
		if len(family.Metric) > 0 {
			families = append(families, family)
		}
	}
	return families
}

func labelsOf(label, value, server string, v3 bool) []*dto.LabelPair {
	pair := func(name, value string) *dto.LabelPair { return &dto.LabelPair{Name: &name, Value: &value} }
	switch {
	case label == "":
		return []*dto.LabelPair{pair("server", server)}
	case label == "api" && v3:
		return []*dto.LabelPair{pair("name", value), pair("server", server), pair("type", "s3")}
	case label == "api":
		value = strings.ToLower(value)
	}
	return []*dto.LabelPair{pair(label, value), pair("server", server)}
}

// scrape is what the series of one request are computed from.
type scrape struct {
	own     []*dto.MetricFamily
	cluster func() Cluster
}

// sum adds up a counter or gauge of the node by the key of each sample. It leaves out samples without a key, and requests
// that are not of S3.
func (s *scrape) sum(name string, key func(labels map[string]string) (string, bool)) map[string]float64 {
	sums := map[string]float64{}
	i := slices.IndexFunc(s.own, func(f *dto.MetricFamily) bool { return f.GetName() == name })
	if i < 0 {
		return sums
	}
	for _, m := range s.own[i].Metric {
		labels := map[string]string{}
		for _, l := range m.Label {
			labels[l.GetName()] = l.GetValue()
		}
		other := labels["front"] == "api" || slices.Contains([]string{"Health", "Metrics", "MinIOAdmin"}, labels["operation"])
		if k, ok := key(labels); ok && !other {
			sums[k] += m.GetGauge().GetValue() + m.GetCounter().GetValue()
		}
	}
	return sums
}

func ofCluster[T int | int64 | float64](value func(Cluster) T) source {
	return source{samples: func(s *scrape) map[string]float64 { return map[string]float64{"": float64(value(s.cluster()))} }}
}

// ofRoom has no sample while the room is not known.
func ofRoom(value func(*client.Room) int64) source {
	return source{samples: func(s *scrape) map[string]float64 {
		if r := s.cluster().Room; r != nil {
			return map[string]float64{"": float64(value(r))}
		}
		return nil
	}}
}

func total(name string) source { return by("", "", name) }

// by sums a metric of the node by one of its labels, which MinIO calls label.
func by(label, own, name string) source {
	return source{label, func(s *scrape) map[string]float64 {
		return s.sum(name, func(labels map[string]string) (string, bool) { return labels[own], true })
	}}
}

func usedBytes(s *scrape) map[string]float64 {
	used := by("drive", "mountpath", "ais_store_total_bytes").samples(s)
	for drive, free := range by("drive", "mountpath", "ais_store_free_bytes").samples(s) {
		used[drive] -= free
	}
	return used
}

// operations are MinIO's names where they differ from those of S3.
var operations = map[string]string{"CreateBucket": "PutBucket", "CreateMultipartUpload": "NewMultipartUpload", "UploadPart": "PutObjectPart",
	"UploadPartCopy": "CopyObjectPart", "ListParts": "ListObjectParts", "ListObjects": "ListObjectsV1", "DeleteObjects": "DeleteMultipleObjects"}

// requests counts the S3 requests of some status classes, or of all.
func requests(classes ...string) source {
	return source{"api", func(s *scrape) map[string]float64 {
		return s.sum("ais_client_requests_total", func(labels map[string]string) (string, bool) {
			operation := labels["operation"]
			return cmp.Or(operations[operation], operation), len(classes) == 0 || slices.Contains(classes, labels["class"])
		})
	}}
}
