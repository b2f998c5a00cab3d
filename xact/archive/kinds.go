package archive

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// The names of the kinds.
const (
	Name        = "archive"
	StageName   = "stage"
	CleanName   = "archive-clean"
	InspectName = "archive-inspect"
)

// detectMax bounds a detector's listing, which delays a heartbeat.
const detectMax = 200 * time.Millisecond

// Needs is what the kinds need from their node.
type Needs struct {
	Store Store
	Index Index
	// Remote returns the client of a remote. It is called for each batch of work, so that new keys take effect.
	Remote func(ctx context.Context, name string) (*remote.Client, error)
	// Tokens is the same for all kinds of a node.
	Tokens *Tokens
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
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
func New(n Needs) job.Kind { return archiving(n, newRests()) }

// NewStage returns the kind that brings content back. It is a kind of its own, so that a restore never waits for a long transition.
func NewStage(n Needs) job.Kind { return staging(n, newRests()) }

func archiving(n Needs, r *rests) job.Kind {
	return queue{n, r, newRota(), Name, toArchive, (*mover).archive}.kind("Copy the objects that wait for the archive, verify the copies, and release the local data")
}

func staging(n Needs, r *rests) job.Kind {
	return queue{n, r, newRota(), StageName, toStage, (*mover).stage}.kind("Bring back the archived objects that wait for a restore")
}

// queue is the versions in some states, and what is done with each.
type queue struct {
	Needs
	rests  *rests
	rota   *rota
	name   string
	states func(*ais.Bucket) []ais.ArchiveState
	move   func(*mover, context.Context, *ais.Object) error
}

func (q queue) kind(says string) job.Kind {
	return job.Kind{Name: q.name, Says: says, Way: job.Partitioned, Scope: job.OfBucket, Startable: true, BucketOptional: true, Paced: true,
		Tries: 7, Step: 2 * time.Minute, Batch: 4, Memory: 16 << 20, Kept: 100, Check: q.check, Detect: q.detect, Work: q.work}
}

// remoteOf returns the name of the remote that has a bucket's archive.
func remoteOf(b *ais.Bucket) string {
	name, _, _ := strings.Cut(b.Archive(), "/")
	return name
}

// managed reports whether ais moves the data of a bucket's archive.
func managed(b *ais.Bucket) bool {
	return b.Archive() != "" && b.Archive() != ais.ArchiveExternal && !b.Deleting && !control.IsRemoved(b)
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
	b, named := s.View.BucketByID(s.Job.Scope.Bucket)
	switch {
	case named && b.Archive() == "":
		return job.Refuse(ais.Precondition, "bucket %q has no archive: set one with 'ais bucket props %s archive=REMOTE/BUCKET'", b.Name, b.Name)
	case named && len(q.states(b)) == 0:
		return job.Refuse(ais.Precondition, "the archive of bucket %q is being removed, or an external agent moves its data", b.Name)
	}
	return nil
}

func (q queue) detect(env *job.Env, now time.Time) (found []job.Candidate) {
	rests, ctx := q.rests.snapshot()
	failing := map[ais.BucketID]bool{}
	for i := range rests {
		failing[i.bucket] = true
	}
	for _, b := range q.rota.due(env.ArchivingBuckets(env.State.View())) {
		whole := item{bucket: b.ID}
		for _, state := range q.lookUp(b) { // also after a finding, or the bucket would miss its turn
			if found != nil || now.Before(rests[whole].until) ||
				failing[b.ID] && every(ctx, env, b, state, func(e *ais.ListEntry) bool { return now.Before(rests[whole.of(e)].until) }) {
				continue
			}
			found = []job.Candidate{{Kind: q.name, Scope: control.XactionScope{Target: env.Self},
				Reason: fmt.Sprintf("bucket %s has %s objects", b.Name, state)}}
		}
	}
	return found
}

// lookUp returns the states of the queue in which a bucket may have versions.
func (q queue) lookUp(b *ais.Bucket) []ais.ArchiveState {
	held := slices.DeleteFunc(q.states(b), func(s ais.ArchiveState) bool { return !q.Index.HoldsArchived(b, s) })
	q.rota.note(b.ID, len(held) > 0)
	return held
}

// every reports whether all versions in a state are known to pass a test.
func every(ctx context.Context, env *job.Env, b *ais.Bucket, state ais.ArchiveState, test func(*ais.ListEntry) bool) bool {
	ctx, cancel := context.WithTimeout(ctx, detectMax)
	defer cancel()
	return job.EachArchived(ctx, env, b, state, func(e *ais.ListEntry) error {
		if !test(e) {
			return io.EOF
		}
		return nil
	}) == nil
}
