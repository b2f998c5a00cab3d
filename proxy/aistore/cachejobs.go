package aistore

import (
	"cmp"
	"maps"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/cached"
	"github.com/ais/ais/xact/job"
)

// A job's record holds 8 KiB of parameters, so a long list of names becomes several jobs. The client gets their ids
// joined, and waits for them as for one.
const (
	jobNamesBytesMax = 8000
	jobsMax          = 64
	idSeparator      = "."
)

// How the eviction of a bucket is awaited.
const (
	evictPoll    = 100 * time.Millisecond
	evictWaitMax = 10 * time.Minute
)

func (r *request) prefetchMany(b *ais.Bucket, value []byte) error {
	s, err := readSelection(value)
	if err != nil {
		return err
	}
	return r.prefetch(b, s, value)
}

func (r *request) prefetch(b *ais.Bucket, s selection, value []byte) error {
	var m struct {
		Latest bool `json:"latest-ver"`
	}
	if err := decode(value, &m); err != nil {
		return err
	}
	options := map[string]string{}
	if m.Latest {
		options[cached.ParameterLatest] = "true"
	}
	return r.startJobs(cached.Prefetch, b, s, options)
}

func (r *request) evictMany(b *ais.Bucket, value []byte) error {
	s, err := readSelection(value)
	if err != nil {
		return err
	}
	return r.startJobs(cached.Evict, b, s, nil)
}

func (r *request) startJobs(kind string, b *ais.Bucket, s selection, options map[string]string) error {
	jobs, err := s.parameters(jobNamesBytesMax)
	if err != nil {
		return err
	}
	ids := make([]string, len(jobs))
	for i, parameters := range jobs {
		maps.Copy(parameters, options)
		if ids[i], err = r.startJob(kind, b, parameters); err != nil {
			return err
		}
	}
	r.sendStarted(s, ids)
	return nil
}

// sendStarted answers with the jobs of a selection.
func (r *request) sendStarted(s selection, ids []string) {
	id := strings.Join(ids, idSeparator)
	if record := auditlog.From(r.ctx); record != nil {
		record.SetParam("template", []byte(s.text))
		record.Reply = map[string]string{"id": id}
	}
	r.sendJobID(id)
}

// serveBlobDownload starts the prefetch of one object.
func (r *request) serveBlobDownload(bucket string) error {
	var a action
	if err := r.readMessage(&a, messageBytesMax); err != nil {
		return err
	}
	if a.Name != "blob-download" {
		return unsupported("the action %.64q on objects", a.Name)
	}
	r.name(a.Name)
	if err := cmp.Or(r.acceptParameters(), ais.CheckName(a.Key)); err != nil {
		return err
	}
	b, err := r.bucket(r.query.Get("provider"), bucket)
	if err != nil {
		return err
	}
	return r.prefetch(b, selection{names: []string{a.Key}}, a.Value)
}

func (r *request) startJob(kind string, b *ais.Bucket, parameters map[string]string) (id string, err error) {
	if err := r.needUser(); err != nil {
		return "", err
	}
	return r.Jobs.Start(r.context(), r.caller, kind, b.Name, parameters)
}

// parameters returns those of each job that the selection needs.
func (s selection) parameters(namesBytesMax int) (jobs []map[string]string, err error) {
	switch {
	case s.template != nil:
		return []map[string]string{{cached.ParameterTemplate: s.text}}, nil
	case len(s.names) == 0:
		return []map[string]string{{job.ParameterPrefix: s.text}}, nil
	}
	for rest := s.names; len(rest) > 0; {
		if len(jobs) == jobsMax {
			return nil, ais.Errorf(ais.Invalid, "objnames: at most about %d bytes of names; use a template, or several calls", jobsMax*namesBytesMax)
		}
		var lines strings.Builder
		for ; len(rest) > 0 && lines.Len()+len(rest[0]) < namesBytesMax; rest = rest[1:] {
			if strings.Contains(rest[0], "\n") {
				return nil, ais.Errorf(ais.Invalid, "objnames: a job cannot name the key %q, which has a line break", rest[0])
			}
			lines.WriteString(rest[0] + "\n")
		}
		jobs = append(jobs, map[string]string{cached.ParameterNames: lines.String()})
	}
	return jobs, nil
}

// evictBucket returns when the copies are gone, because clients get no job to wait for.
func (r *request) evictBucket(b *ais.Bucket, _ []byte) error {
	id, err := r.startJob(cached.Evict, b, nil)
	if err != nil {
		return err
	}
	for began := time.Now(); time.Since(began) < evictWaitMax && flow.Sleep(r.caller.Attended(), evictPoll) == nil; {
		switch j, err := r.Jobs.Get(r.context(), r.caller, id); {
		case err != nil:
			return err
		case j.Failure != "":
			return ais.Errorf(ais.Precondition, "job %s has not evicted everything: %s", id, j.Failure)
		case !j.Ended.IsZero():
			return nil
		}
	}
	return ais.Errorf(ais.Unavailable, "job %s is still evicting", id)
}
