package aistore

import (
	"cmp"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/xact/cached"
	"github.com/ais/ais/xact/rebalance"
	"github.com/ais/ais/xact/resilver"
	"github.com/ais/ais/xact/vacuum"
)

// startableKinds has the kind of ais for each kind of AIStore that the action "start" takes.
var startableKinds = map[string]string{kindLRU: cached.Evict, kindCleanup: vacuum.Name, "rebalance": rebalance.Name, "resilver": resilver.Name}

func (r *request) serveClusterAction() error {
	var a action
	if err := r.readMessage(&a, messageBytesMax); err != nil {
		return err
	}
	if a.Name != "start" && a.Name != "stop" {
		return unsupported("the action %.64q on the cluster", a.Name)
	}
	r.name(a.Name)
	var q jobQuery
	if err := cmp.Or(r.acceptParameters(), r.needUser(), decode(a.Value, &q)); err != nil {
		return err
	}
	if record := auditlog.From(r.ctx); record != nil {
		record.SetParam("kind", []byte(q.Kind))
		record.SetParam("id", []byte(q.ID))
	}
	if a.Name == "stop" {
		return r.stopJobs(&q)
	}
	kind := startableKinds[fullKind(q.Kind)]
	if kind == "" {
		return unsupported("starting the job kind %.64q", q.Kind)
	}
	if q.Node+q.DaemonID+q.Bucket.Name != "" || len(q.Buckets) > 0 {
		return unsupported("a node or buckets in the action start")
	}
	id, err := r.Jobs.Start(r.context(), r.caller, kind, "", nil)
	if err != nil {
		return err
	}
	r.sendStarted(selection{}, []string{id})
	return nil
}

// stopJobs stops the jobs that are still running. One that has ended is no error.
func (r *request) stopJobs(q *jobQuery) error {
	if q.ID == "" && q.Kind == "" {
		return ais.Errorf(ais.Invalid, "name the id or the kind of the jobs to stop")
	}
	q.Running = true
	jobs, err := r.findJobs(q)
	if err != nil {
		return err
	}
	for _, j := range jobs {
		for id := range strings.SplitSeq(j.ID, idSeparator) {
			err := r.Jobs.Stop(r.context(), r.caller, id)
			if err == nil {
				continue
			}
			now, _ := r.Jobs.Get(r.context(), r.caller, id) // the error that counts is err
			if now == nil || now.Ended.IsZero() {
				return err
			}
		}
	}
	return nil
}
