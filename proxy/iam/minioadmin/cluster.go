package minioadmin

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
)

// quota is that of a bucket. Older clients know only Quota, and newer ones prefer Size.
type quota struct {
	Quota    int64  `json:"quota"`
	Size     int64  `json:"size"`
	Rate     int64  `json:"rate"`
	Requests int64  `json:"requests"`
	Type     string `json:"quotatype,omitempty"`
}

const hardQuota = "hard"

func setQuota(r *request) error {
	bucket, err := r.parameter("bucket")
	if err != nil {
		return err
	}
	var in quota
	if err := r.read(&in); err != nil {
		return err
	}
	r.auditDocument(r.Body)
	if in.Rate != 0 || in.Requests != 0 || cmp.Or(in.Type, hardQuota) != hardQuota {
		return ais.Errorf(ais.Invalid, "only a hard quota of bytes is supported")
	}
	return noSuchBucket.ifKind(ais.NotFound, r.Caller.ChangeQuota(bucket, cmp.Or(in.Size, in.Quota)))
}

func getQuota(r *request) (any, error) {
	bucket, err := r.parameter("bucket")
	if err != nil {
		return nil, err
	}
	limit, err := r.Caller.Quota(bucket)
	out := quota{Quota: limit.Bytes, Size: limit.Bytes}
	if limit.Bytes > 0 {
		out.Type = hardQuota
	}
	return out, noSuchBucket.ifKind(ais.NotFound, err)
}

// object is a JSON object.
type object = map[string]any

// describeCluster shows the cluster as one pool with one set of all disks. Its parity is the disks that the default policy can lose.
func describeCluster(r *request) (any, error) {
	status := r.service.config.Cluster.Status(r.ctx, r.Caller)
	targets := slices.DeleteFunc(slices.Clone(status.Nodes), func(n api.Node) bool { return !slices.Contains(n.Roles, "target") })
	network := object{}
	for _, t := range targets {
		network[t.Addresses.Public] = showOnline(isOnline(t))
	}
	var disks diskTotals
	servers := []object{}
	for _, t := range targets {
		drives := []object{}
		for _, d := range t.Mountpaths {
			drives = append(drives, disks.add(d, isOnline(t)))
		}
		uptime := max(0, r.now().Sub(*cmp.Or(t.Started, new(r.now()))))
		servers = append(servers, object{"state": showOnline(isOnline(t)), "endpoint": t.Addresses.Public, "uptime": int64(uptime.Seconds()),
			"version": t.Version, "network": network, "drives": drives, "poolNumber": 1, "poolNumbers": []int{1}})
	}
	parity := disks.showRoom(status.Space.Room)
	usage, err := r.service.config.Cluster.ClusterUsage(r.ctx, r.Caller)
	counted := func(field string, n int64) object {
		if err != nil { // the state of the nodes matters most when some cannot count
			return object{"error": err.Error()}
		}
		return object{field: n}
	}
	set := object{"id": 0, "rawUsage": disks.usedBytes, "rawCapacity": disks.totalBytes, "usage": usage.Bytes,
		"objectsCount": usage.Objects, "versionsCount": usage.Versions, "deleteMarkersCount": usage.DeleteMarkers}
	v := r.view()
	return object{"mode": "online", "deploymentID": v.Cluster().ID.String(), "servers": servers, "sqsARN": destinations(v.Config()),
		"buckets": object{"count": countBuckets(v)}, "objects": counted("count", usage.Objects), "versions": counted("count", usage.Versions),
		"deletemarkers": counted("count", usage.DeleteMarkers), "usage": counted("size", usage.Bytes),
		"backend": object{"backendType": "Erasure", "onlineDisks": disks.online, "offlineDisks": disks.count - disks.online,
			"standardSCParity": parity, "totalSets": []int{1}, "totalDrivesPerSet": []int{disks.count}},
		"pools": object{"0": object{"0": set}}}, nil
}

// destinations returns the ARNs that event rules can name.
func destinations(c *control.Config) (arns []string) {
	prefix := "arn:minio:sqs::"
	if c.IsSet(control.S3Region) {
		prefix = "arn:minio:sqs:" + c.Get(control.S3Region).Text() + ":"
	}
	hooks, _ := notify.ParseWebhooks(c.Get(control.NotifyWebhooks).Text()) // both were validated when they were set
	brokers, _ := notify.ParseBrokers(c.Get(control.NotifyBrokers).Text())
	for _, hook := range hooks {
		arns = append(arns, prefix+hook.Name+":webhook")
	}
	for _, broker := range brokers {
		arns = append(arns, prefix+broker.Name+":"+string(broker.Kind))
	}
	return arns
}

func countBuckets(v *control.View) (n int) {
	for _, b := range v.Buckets() {
		if b.Name != notify.Bucket && !b.Deleting {
			n++
		}
	}
	return n
}

func isOnline(n api.Node) bool { return n.State == cmap.Alive.String() }

func showOnline(online bool) string {
	if online {
		return "online"
	}
	return "offline"
}

// diskTotals sums up the disks that have been shown.
type diskTotals struct {
	count, online         int
	totalBytes, usedBytes int64
	drives                []object
}

// add counts a mountpath with its share of its file system, and returns it as mc reads it.
func (t *diskTotals) add(d api.Mountpath, nodeOnline bool) object {
	sharing := int64(max(d.Sharing, 1))
	total := d.Total / sharing
	free := d.Free / sharing
	used := total - free
	shown := object{"endpoint": d.Path, "path": d.Path, "uuid": d.ID, "state": "offline", "totalspace": total, "usedspace": used,
		"availspace": free, "pool_index": 0, "set_index": 0, "disk_index": t.count}
	if nodeOnline && d.State == "enabled" {
		shown["state"] = "ok"
		t.online++
	}
	t.drives = append(t.drives, shown)
	t.count++
	t.totalBytes += total
	t.usedBytes += used
	return shown
}

// showRoom makes mc show the room of the cluster, unless that is nil, and returns the parity. mc has no field for it, and
// adds up the drives that are not parity. So each drive gets an equal part of the capacity and of the room.
func (t *diskTotals) showRoom(room *api.Room) (parity int) {
	if room == nil || room.Disks >= t.count {
		return 0
	}
	data := int64(t.count - room.Disks)
	for _, drive := range t.drives {
		drive["totalspace"] = room.CapacityBytes / data
		drive["availspace"] = room.Bytes / data
		drive["usedspace"] = room.CapacityBytes/data - room.Bytes/data
	}
	return room.Disks
}
