package rollback

import (
	"maps"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// The parameters of a job, besides its prefix and its starter.
const (
	parameterSnapshot = control.RollbackSnapshot
	parameterTime     = "time"    // RFC 3339
	parameterBegan    = "began"   // the cut, as a version id
	parameterDeleted  = "deleted" // "true"
)

// Request asks for a rollback. It has one of Snapshot, Time and Deleted.
type Request struct {
	Bucket   *ais.Bucket
	Snapshot string
	Time     time.Time
	Deleted  bool // returns each deleted key to its newest version, and leaves the others
	Prefix   string
	Starter  map[string]string // whose permissions apply to each key
}

// check refuses a moment whose state the bucket cannot know.
func (r *Request) check(now time.Time) error {
	b := r.Bucket
	if err := control.CheckRollback(b); err != nil {
		return err
	}
	if r.Deleted {
		if r.Snapshot != "" || !r.Time.IsZero() {
			return ais.Errorf(ais.Invalid, "restoring deleted keys takes neither a snapshot nor a time")
		}
		return nil
	}
	if r.Time.IsZero() == (r.Snapshot == "") {
		return ais.Errorf(ais.Invalid, "a rollback needs either a snapshot or a time")
	}
	if r.Snapshot != "" {
		_, err := b.Snapshot(r.Snapshot)
		return err
	}
	earliest := time.UnixMilli(max(b.CreatedUnix, b.UndoHorizon(now).UnixMilli()))
	switch {
	case r.Time.After(now):
		return ais.Errorf(ais.Invalid, "cannot roll back to %s, which is in the future: it is now %s", seconds(r.Time), seconds(now))
	case r.Time.Before(earliest):
		return ais.Errorf(ais.Invalid, "cannot roll back to %s: the history of bucket %q begins at %s", seconds(r.Time), b.Name, seconds(earliest.Add(time.Second-1)))
	}
	return nil
}

func seconds(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// parameters returns those of the job, except for its cut.
func (r *Request) parameters() map[string]string {
	p := map[string]string{}
	maps.Copy(p, r.Starter)
	if r.Prefix != "" {
		p[job.ParameterPrefix] = r.Prefix
	}
	switch {
	case r.Deleted:
		p[parameterDeleted] = "true"
	case r.Snapshot != "":
		p[parameterSnapshot] = r.Snapshot
	default:
		p[parameterTime] = r.Time.UTC().Format(time.RFC3339Nano)
	}
	return p
}

// sameRollback reports whether two sets of parameters return the same keys to the same moment.
func sameRollback(a, b map[string]string) bool {
	return a[parameterSnapshot] == b[parameterSnapshot] && a[parameterTime] == b[parameterTime] && a[job.ParameterPrefix] == b[job.ParameterPrefix]
}

// sorterOf reads the parameters of a job or a preview.
func sorterOf(b *ais.Bucket, parameters map[string]string) (*sorter, error) {
	s := &sorter{}
	if text, isJob := parameters[parameterBegan]; isJob {
		id, err := ais.ParseVersionID(text)
		if err != nil {
			return nil, err
		}
		s.began = ais.CutOf(&id)
	}
	if parameters[parameterDeleted] != "" {
		s.to.undeleted = true
		return s, nil
	}
	if name := parameters[parameterSnapshot]; name != "" {
		snapshot, err := b.Snapshot(name)
		s.to.cut = snapshot.Cut
		return s, err
	}
	at, err := time.Parse(time.RFC3339Nano, parameters[parameterTime])
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "the time of the rollback: %w", err)
	}
	s.to.time = at
	return s, nil
}
