package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	steps "github.com/ais/ais/internal/jobs/archive"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/xact/job"
)

// The names of the kinds.
const (
	Name      = "archive"
	StageName = "stage"
	CleanName = "archive-clean"
)

// workers is how many versions a target moves at once.
const workers = 4

// Needs is what the kinds need from their node.
type Needs struct {
	Store Store
	Index Index
	// Remote returns the client of a remote. It is called for each batch of work, so that new keys take effect.
	Remote func(ctx context.Context, name string) (*remote.Client, error)
}

// Index knows the archive states of the versions on this target.
type Index interface {
	// HoldsArchived is a cheap test of whether job.EachArchived may find anything.
	HoldsArchived(b *ais.Bucket, state ais.ArchiveState) bool
}

// Store changes the versions of which this target is the home.
type Store interface {
	Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error)
	Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error)
}

// New returns the kind that copies the pending versions to the archive, verifies the copies, and releases the versions.
func New(n Needs) job.Kind {
	return queue{n, Name, toArchive, (*mover).archive}.kind("Copy the objects that wait for the archive, verify the copies, and release the local data")
}

// NewStage returns the kind that brings content back. It is a kind of its own, so that a restore never waits for a long transition.
func NewStage(n Needs) job.Kind {
	return queue{n, StageName, toStage, (*mover).stage}.kind("Bring back the archived objects that wait for a restore")
}

// queue is the versions in some states, and what is done with each.
type queue struct {
	Needs
	name   string
	states func(*ais.Bucket) []ais.ArchiveState
	move   func(*mover, context.Context, *ais.ListEntry) error
}

func (q queue) kind(says string) job.Kind {
	return job.Kind{Name: q.name, Says: says, Way: job.Partitioned, Scope: job.OfBucket, Startable: true, BucketOptional: true,
		Tries: 7, Step: 2 * time.Minute, Batch: 4, Memory: 16 << 20, Kept: 100, Check: q.check, Detect: q.detect, Work: q.work}
}

// managed reports whether ais moves the data of a bucket's archive.
func managed(b *ais.Bucket) bool {
	return b.Archive() != "" && b.Archive() != ais.ArchiveExternal && !b.Deleting
}

func toArchive(b *ais.Bucket) []ais.ArchiveState {
	if !managed(b) || b.ArchiveClosing() {
		return nil
	}
	return []ais.ArchiveState{ais.ArchivePending}
}

func toStage(b *ais.Bucket) (states []ais.ArchiveState) {
	if b.ArchiveClosing() && !b.Deleting {
		states = []ais.ArchiveState{ais.ArchivePending, ais.ArchiveCopied, ais.ArchiveRestored, ais.ArchiveReleased}
	}
	if managed(b) {
		states = append(states, ais.ArchiveRestoring)
	}
	return states
}

func (q queue) check(s job.Start) error {
	if err := s.View.RequireDataServices(q.name); err != nil {
		return err
	}
	b, named := s.View.BucketByID(s.Job.Scope.Bucket)
	switch {
	case named && b.Archive() == "":
		return job.Refuse(ais.Precondition, "bucket %q has no archive: set one with 'ais bucket props %s archive=REMOTE/BUCKET'", b.Name, b.Name)
	case named && len(q.states(b)) == 0:
		return job.Refuse(ais.Precondition, "the archive of bucket %q is being removed, or an external agent moves its data", b.Name)
	}
	return nil
}

func (q queue) detect(env *job.Env, _ time.Time) []job.Candidate {
	for _, b := range env.ArchivingBuckets(env.State.View()) {
		for _, state := range q.states(b) {
			if q.Index.HoldsArchived(b, state) {
				return []job.Candidate{{Kind: q.name, Scope: control.XactionScope{Target: env.Self},
					Reason: fmt.Sprintf("bucket %s has %s objects", b.Name, state)}}
			}
		}
	}
	return nil
}

// work continues with the other buckets if the archive of one fails, and then returns that error.
func (q queue) work(ctx context.Context, env *job.Env, t *job.Task) (failed error) {
	for _, b := range env.ArchivingBuckets(env.State.View()) {
		if id := t.Job.Scope.Bucket; id != 0 && id != b.ID {
			continue
		}
		m := &mover{Needs: q.Needs, env: env, task: t, bucket: b}
		for _, state := range q.states(b) {
			if err := q.drain(ctx, m, state); err != nil && ais.NounOf(err) != ais.NounBucket {
				failed = cmp.Or(failed, fmt.Errorf("bucket %q: %w", b.Name, err))
				break
			}
		}
	}
	return failed
}

// drain moves the versions in one state. After an error that the next version would meet too, it begins no further one.
func (q queue) drain(ctx context.Context, m *mover, state ais.ArchiveState) error {
	listing, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var moves sync.WaitGroup
	busy := make(chan struct{}, workers)
	err := job.EachArchived(listing, m.env, m.bucket, state, func(e *ais.ListEntry) error {
		if busy <- struct{}{}; listing.Err() != nil {
			return listing.Err()
		}
		moves.Go(func() {
			if err := q.moveOne(ctx, m, state, e); err != nil {
				stop(err)
			}
			<-busy
		})
		return nil
	})
	moves.Wait()
	return cmp.Or(context.Cause(listing), err)
}

// moveOne returns only the errors that are not about this version.
func (q queue) moveOne(ctx context.Context, m *mover, state ais.ArchiveState, e *ais.ListEntry) error {
	if b, err := m.env.Bucket(m.bucket.ID); err != nil || !slices.Contains(q.states(b), state) {
		return err
	}
	m.task.Pulse()
	switch err := q.move(m, ctx, e); {
	case err == nil, errors.Is(err, steps.ErrUnchanged), steps.Overtaken(err):
	case job.General(err), ais.NounOf(err) == control.NounRemote:
		return err
	default:
		m.task.Leave(m.bucket.Name+"/"+e.Name, err)
	}
	return nil
}
