package runner

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// Access authorizes what a job does to each key. Lifecycle rules do not ask it, as in S3.
type Access interface {
	// AllowJob authorizes deleting a key, or copying it if to is not nil.
	AllowJob(ctx context.Context, job *control.Xaction, from, to *ais.Bucket, key string) error
}

// batch works on entries and returns how many of the first are done.
type batch func([]ais.ListEntry) (done int, err error)

// authorized passes on the entries up to the first that is denied. A denied entry is left as it is.
func (n Names) authorized(ctx context.Context, t *Task, from, to *ais.Bucket, do batch) batch {
	if n.Access == nil {
		return do
	}
	return func(entries []ais.ListEntry) (int, error) {
		for i := range entries {
			switch err := n.Access.AllowJob(ctx, t.Job, from, to, entries[i].Name); {
			case err == nil:
			case i > 0:
				return do(entries[:i])
			case ais.IsKind(err, ais.NotFound) && !general(err):
				return 1, nil // deleted since it was listed
			default:
				return t.outcome(0, nil, entries[i].Name, err)
			}
		}
		return do(entries)
	}
}
