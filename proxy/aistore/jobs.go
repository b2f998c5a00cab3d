package aistore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/cached"
	"github.com/ais/ais/xact/copybucket"
	"github.com/ais/ais/xact/copyobjects"
	"github.com/ais/ais/xact/vacuum"
)

// AIStore's names for actions, and for their jobs.
const (
	kindDelete     = "delete-listrange"
	kindPrefetch   = "prefetch-listrange"
	kindEvict      = "evict-listrange"
	kindCopy       = "copy-listrange"
	kindCopyBucket = "copy-bck"
	kindRename     = "move-bck"
	kindLRU        = "lru"
	kindCleanup    = "cleanup-store"
)

// Jobs is the cluster's job table. Its methods apply the permissions of the matching REST routes; beyond those, the
// access key that has started a copy may see and stop it.
type Jobs interface {
	// Start starts a kind of ais. An eviction without a bucket frees the disks that are nearly full.
	Start(ctx context.Context, c *gate.Caller, kind, bucket string, parameters map[string]string) (id string, err error)
	// StartCopy starts a job that has the caller's permissions.
	StartCopy(ctx context.Context, c *gate.Caller, from, to *ais.Bucket, parameters map[string]string) (id string, err error)
	Stop(ctx context.Context, c *gate.Caller, id string) error
	Get(ctx context.Context, c *gate.Caller, id string) (*Job, error)
	List(ctx context.Context, c *gate.Caller, keep func(*control.Xaction) bool) []*Job
}

// Job is the state of a job.
type Job struct {
	ID, Kind, Node string
	Bucket         string
	Started, Ended time.Time // Ended is zero until then
	Objects, Bytes int64
	Aborted        bool
	Failure        string // why an ended job did not do all its work
}

// KindOf returns AIStore's name for the kind of a job, or that of ais if AIStore has none.
func KindOf(x *control.Xaction) string {
	selected := x.Parameters[cached.ParameterNames]+x.Parameters[cached.ParameterTemplate] != ""
	switch {
	case x.Kind == cached.Prefetch:
		return kindPrefetch
	case x.Kind == cached.Evict && x.Scope.Bucket == 0:
		return kindLRU
	case x.Kind == cached.Evict:
		return kindEvict
	case x.Kind == copyobjects.Name && selected:
		return kindCopy
	case x.Kind == copyobjects.Name, x.Kind == copybucket.Name:
		return kindCopyBucket
	case x.Kind == vacuum.Name:
		return kindCleanup
	}
	return x.Kind
}

// fullKind resolves the short name that AIStore also accepts.
func fullKind(kind string) string {
	if kind == "cleanup" {
		return kindCleanup
	}
	return kind
}

// The verbs in the ids of actions that have ended within their request.
const (
	verbDeleted = "deleted"
	verbRenamed = "renamed"
)

// finishedID holds the start and the end of such an action, so any node can answer for it.
func finishedID(verb string, started, ended time.Time) string {
	return fmt.Sprintf("%s-%d-%d", verb, started.UnixMilli(), ended.UnixMilli())
}

// finishedJob returns nil unless id is from finishedID.
func finishedJob(id string) *Job {
	verb, times, _ := strings.Cut(id, "-")
	kind := map[string]string{verbDeleted: kindDelete, verbRenamed: kindRename}[verb]
	var started, ended int64
	_, err := fmt.Sscanf(times, "%d-%d", &started, &ended)
	if err != nil || kind == "" {
		return nil
	}
	return &Job{ID: id, Kind: kind, Started: time.UnixMilli(started), Ended: time.UnixMilli(ended)}
}

func (r *request) sendJobID(id string) {
	r.ctx.SetContentType("text/plain")
	r.ctx.SetBodyString(id)
}

// jobQuery selects jobs by an id, or else by the other fields that are set.
type jobQuery struct {
	ID, Kind       string
	Node, DaemonID string       // two names for one thing
	Bucket         bucketName   `json:"Bck"`
	Buckets        []bucketName `json:"Buckets"`
	Running        bool         `json:"show_active"`
}

func (r *request) serveClusterQuery() error {
	what := r.query.Get("what")
	switch what {
	case "smap":
		return r.sendMap()
	case "status", "qryxstats", "status_all", "running_all":
		r.name(what)
	default:
		return unsupported("the query what=%.32s", what)
	}
	var q jobQuery
	if err := r.readMessage(&q, messageBytesMax); err != nil {
		return err
	}
	q.Running = q.Running || what == "running_all"
	jobs, err := r.findJobs(&q)
	if err != nil {
		return err
	}
	all, byNode := []any{}, map[string][]any{}
	switch what {
	case "status":
		if len(jobs) == 0 {
			return ais.Errorf(ais.NotFound, "no job matches")
		}
		r.sendJSON(jobs[len(jobs)-1].status())
	case "qryxstats":
		for _, j := range jobs {
			node := cmp.Or(j.Node, "cluster")
			byNode[node] = append(byNode[node], r.snapshot(j))
		}
		r.sendJSON(byNode)
	case "status_all":
		for _, j := range jobs {
			all = append(all, j.status())
		}
		r.sendJSON(all)
	default:
		for _, j := range jobs {
			all = append(all, j.Kind+"["+j.ID+"]")
		}
		r.sendJSON(all)
	}
	return nil
}

// findJobs returns jobs in the order of their creation.
func (r *request) findJobs(q *jobQuery) (jobs []*Job, err error) {
	if q.ID != "" {
		j, err := r.job(q.ID)
		if err != nil {
			return nil, err
		}
		jobs = []*Job{j}
	} else {
		if err := r.needUser(); err != nil {
			return nil, err
		}
		jobs = r.Jobs.List(r.context(), r.caller, func(x *control.Xaction) bool { return q.Kind == "" || fullKind(q.Kind) == KindOf(x) })
	}
	return slices.DeleteFunc(jobs, q.excludes), nil
}

func (q *jobQuery) excludes(j *Job) bool {
	node := cmp.Or(q.Node, q.DaemonID)
	otherNode := node != "" && j.Node != "" && j.Node != node // a job without a node runs on all
	otherBucket := q.Bucket.Name != "" && j.Bucket != q.Bucket.Name
	unlisted := len(q.Buckets) > 0 && !slices.ContainsFunc(q.Buckets, func(b bucketName) bool { return b.Name == j.Bucket })
	return otherNode || otherBucket || unlisted || q.Running && !j.Ended.IsZero()
}

func (r *request) job(id string) (*Job, error) {
	finished := finishedJob(id)
	if finished != nil {
		return finished, nil
	}
	if err := r.needUser(); err != nil {
		return nil, err
	}
	ids := strings.SplitN(id, idSeparator, jobsMax)
	all, running := &Job{ID: id}, false
	for _, id := range ids {
		j, err := r.Jobs.Get(r.context(), r.caller, id)
		if err != nil {
			return nil, err
		}
		all.add(j)
		running = running || j.Ended.IsZero()
	}
	if running {
		all.Ended, all.Aborted, all.Failure = time.Time{}, false, ""
	}
	return all, nil
}

// add counts one of the jobs that a request has started, in their order.
func (j *Job) add(part *Job) {
	j.Kind, j.Node, j.Started = part.Kind, part.Node, cmp.Or(j.Started, part.Started)
	j.Bucket = part.Bucket
	j.Objects, j.Bytes = j.Objects+part.Objects, j.Bytes+part.Bytes
	j.Aborted, j.Failure = j.Aborted || part.Aborted, cmp.Or(j.Failure, part.Failure)
	if part.Ended.After(j.Ended) {
		j.Ended = part.Ended
	}
}

func (j *Job) status() map[string]any {
	var ended int64
	if !j.Ended.IsZero() {
		ended = j.Ended.UnixNano()
	}
	return map[string]any{"uuid": j.ID, "kind": j.Kind, "end_time": ended, "err": j.Failure, "aborted": j.Aborted}
}

func (r *request) snapshot(j *Job) map[string]any {
	snapshot := map[string]any{"id": j.ID, "kind": j.Kind, "aborted": j.Aborted, "abort-err": j.Failure, "is_idle": !j.Ended.IsZero(),
		"start-time": j.Started.UTC().Format(time.RFC3339Nano), "end-time": j.Ended.UTC().Format(time.RFC3339Nano),
		"stats": map[string]string{"loc-objs": strconv.FormatInt(j.Objects, 10), "loc-bytes": strconv.FormatInt(j.Bytes, 10)}}
	b, exists := r.Cluster.View().Bucket(j.Bucket)
	if exists {
		snapshot["bck"] = bucketName{b.Name, providerOf(b)}
	}
	return snapshot
}
