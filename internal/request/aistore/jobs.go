package aistore

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais/xact/cached"
)

// AIStore's names for actions on many objects, and for their jobs.
const (
	kindDelete   = "delete-listrange"
	kindPrefetch = "prefetch-listrange"
	kindEvict    = "evict-listrange"
)

// Job is the state of a job.
type Job struct {
	ID, Kind, Node string
	Started, Ended time.Time // Ended is zero until then
	Objects, Bytes int64
	Aborted        bool
	Failure        string // why an ended job did not do all its work
}

// deleteID is the id of a delete that ended within its request. It holds the start and the end, so any node can answer for it.
const deleteID = "deleted-%d-%d"

func finishedDelete(started, ended time.Time) string {
	return fmt.Sprintf(deleteID, started.UnixMilli(), ended.UnixMilli())
}

func (r *request) sendJobID(id string) {
	r.ctx.SetContentType("text/plain")
	r.ctx.SetBodyString(id)
}

func (r *request) serveClusterQuery() error {
	what := r.query.Get("what")
	switch what {
	case "smap":
		return r.sendMap()
	case "status", "qryxstats":
		r.name(what)
	default:
		return unsupported("the query what=%.32s", what)
	}
	var m struct{ ID string }
	if err := r.readMessage(&m, messageBytesMax); err != nil {
		return err
	}
	j, err := r.job(m.ID)
	if err != nil {
		return err
	}
	if what == "status" {
		r.sendJSON(j.status())
	} else {
		r.sendJSON(map[string][]any{cmp.Or(j.Node, "cluster"): {j.snapshot()}})
	}
	return nil
}

func (r *request) job(id string) (*Job, error) {
	var started, ended int64
	if _, err := fmt.Sscanf(id, deleteID, &started, &ended); err == nil {
		return &Job{ID: id, Kind: kindDelete, Started: time.UnixMilli(started), Ended: time.UnixMilli(ended)}, nil
	}
	if id == "" {
		return nil, unsupported("the queries for jobs without an ID")
	}
	if err := r.needUser(); err != nil {
		return nil, err
	}
	ids := strings.SplitN(id, idSeparator, jobsMax)
	all, running := &Job{ID: id}, false
	for _, id := range ids {
		j, err := r.Cluster.Job(r.context(), r.caller, id)
		if err != nil {
			return nil, err
		}
		all.add(j)
		running = running || j.Ended.IsZero()
	}
	if running {
		all.Ended, all.Aborted, all.Failure = time.Time{}, false, ""
	}
	if all.Kind == cached.Prefetch || all.Kind == cached.Evict {
		all.Kind += "-listrange"
	}
	return all, nil
}

// add counts one of the jobs that a request has started, in their order.
func (j *Job) add(part *Job) {
	j.Kind, j.Node, j.Started = part.Kind, part.Node, cmp.Or(j.Started, part.Started)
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

func (j *Job) snapshot() map[string]any {
	return map[string]any{"id": j.ID, "kind": j.Kind, "aborted": j.Aborted, "abort-err": j.Failure, "is_idle": !j.Ended.IsZero(),
		"start-time": j.Started.UTC().Format(time.RFC3339Nano), "end-time": j.Ended.UTC().Format(time.RFC3339Nano),
		"stats": map[string]string{"loc-objs": strconv.FormatInt(j.Objects, 10), "loc-bytes": strconv.FormatInt(j.Bytes, 10)}}
}
