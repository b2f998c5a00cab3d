package bulk

import (
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// The actions.
const (
	Delete = "delete"
	Copy   = "copy"
	Rename = "rename"
)

// The parameters of a job, besides its prefix, its other bucket and its starter.
const (
	parameterAction   = "action"
	parameterToPrefix = "to_prefix"
	parameterRequest  = "request" // differs between all jobs, so that none becomes the duplicate of another
)

// unfinishedMax keeps users from filling the job table, which the cluster needs for its repairs.
const unfinishedMax = 256

// Request asks for a job.
type Request struct {
	Action           string
	From, To         *ais.Bucket // the same for a delete
	Prefix, ToPrefix string
}

// Job returns the job, without its starter and its cutoff.
func (r Request) Job(v *control.View, id string, now time.Time) (*control.Xaction, error) {
	if err := r.check(); err != nil {
		return nil, err
	}
	unfinished := 0
	for _, other := range v.Xactions() {
		if other.Kind == Name && !other.State.Finished() {
			unfinished++
		}
	}
	if unfinished >= unfinishedMax {
		return nil, job.Refuse(ais.Unavailable, "%d bulk jobs are waiting already", unfinished)
	}
	parameters := map[string]string{parameterAction: r.Action, job.ParameterPrefix: r.Prefix, parameterRequest: id}
	if r.ToPrefix != "" {
		parameters[parameterToPrefix] = r.ToPrefix
	}
	if r.To.ID != r.From.ID {
		parameters[job.ParameterTo] = r.To.Name
		parameters[job.IDParameter(job.ParameterTo)] = strconv.FormatUint(uint64(r.To.ID), 10)
	}
	return &control.Xaction{ID: id, Kind: Name, Scope: control.XactionScope{Bucket: r.From.ID}, Parameters: parameters, Created: now.UnixMilli()}, nil
}

func (r Request) check() error {
	within := r.To.ID == r.From.ID
	switch {
	case r.Action != Delete && r.Action != Copy && r.Action != Rename:
		return job.Refuse(ais.Invalid, "the action is delete, copy or rename, not %.40q", r.Action)
	case r.Prefix == "":
		return job.Refuse(ais.Invalid, "the prefix must not be empty")
	case max(len(r.Prefix), len(r.ToPrefix)) > ais.NameMax:
		return job.Refuse(ais.Invalid, "a prefix may have at most %d bytes", ais.NameMax)
	case r.Action == Delete && (!within || r.ToPrefix != ""):
		return job.Refuse(ais.Invalid, "a delete takes no destination")
	case r.Action != Delete && within && strings.HasPrefix(r.ToPrefix, r.Prefix):
		return job.Refuse(ais.Invalid, "a folder cannot go into itself")
	}
	return nil
}
