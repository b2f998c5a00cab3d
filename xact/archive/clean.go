package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

// ParameterForce lets the cleanup of one bucket resume after that bucket has lost data, or another cluster has used its archive.
const ParameterForce = "force"

// Parameters of an automatic job.
const (
	parameterDay       = "day"       // the UTC day of the last full pass, in Unix milliseconds
	parameterAbandoned = "abandoned" // the job empties only the archives that no bucket uses
)

// closePoll is how often the removal of an archive checks whether all versions have left it.
const closePoll = time.Second

// NewClean returns the kind that deletes unused copies once a day. It also ends the removal of an archive.
func NewClean(n Needs) job.Kind {
	return job.Kind{
		Name: CleanName, Says: "Delete the archived copies of objects that were deleted or overwritten",
		Way: job.Leased, Scope: job.OfBucket, Startable: true, BucketOptional: true,
		Parameters: []job.Parameter{{Name: ParameterForce, Flag: true, Says: "resume a suspended cleanup, and so delete the copies of lost objects and of another cluster"}},
		Tries:      7, Step: 2 * time.Minute, Batch: 16, Memory: 8 << 20, Kept: 100,
		Check: checkClean, Due: dueClean, Work: n.clean, Routes: routes,
	}
}

func checkClean(s job.Start) error {
	b, named := s.View.BucketByID(s.Job.Scope.Bucket)
	switch {
	case named && b.Archive() == "":
		return job.Refuse(ais.Precondition, "bucket %q has no archive", b.Name)
	case !named && s.Job.Parameters[ParameterForce] != "":
		return job.Refuse(ais.Invalid, "%s: force needs a bucket", CleanName)
	}
	return nil
}

func dueClean(v *control.View, now time.Time) (found []job.Candidate) {
	used := false
	for _, b := range v.Buckets() {
		if used = used || managed(b); b.ArchiveClosing() && !b.Deleting && !control.IsRemoved(b) {
			found = append(found, job.Candidate{Kind: CleanName, Scope: control.XactionScope{Bucket: b.ID}, Detected: now.UnixMilli(),
				Reason: "the bucket's archive is being removed"})
		}
	}
	abandoned := slices.ContainsFunc(v.Remotes(), func(r *control.Remote) bool { return len(r.Abandoned) > 0 })
	if !used && !abandoned {
		return found
	}
	today := strconv.FormatInt(now.UTC().Truncate(24*time.Hour).UnixMilli(), 10)
	c := job.Candidate{Kind: CleanName, Detected: now.UnixMilli(), Reason: "archives are cleaned once a day",
		Parameters: map[string]string{job.ParameterAutomatic: "true", parameterDay: today}}
	if last := job.LastAutomatic(v, CleanName); last != nil && last.Parameters[parameterDay] == today {
		if !abandoned {
			return found
		}
		c.Reason, c.Parameters[parameterAbandoned] = "an archive is no longer used", "true"
	}
	return append(found, c)
}

func (n Needs) clean(ctx context.Context, env *job.Env, t *job.Task) error {
	c := cleaner{n, env, t}
	if id := t.Job.Scope.Bucket; id != 0 {
		return c.one(ctx, id)
	}
	archives := map[string][]func() (string, error){} // by remote, so that one which fails or hangs delays no other
	for _, r := range env.State.View().Remotes() {
		for _, location := range r.Abandoned {
			archives[r.Name] = append(archives[r.Name], func() (string, error) { return location, c.empty(ctx, r.Name, location) })
		}
	}
	for _, b := range env.ArchivingBuckets(env.State.View()) {
		if managed(b) && t.Job.Parameters[parameterAbandoned] == "" {
			archives[remoteOf(b)] = append(archives[remoteOf(b)], func() (string, error) { return b.Name, c.sweep(ctx, b.Archive(), b) })
		}
	}
	remotes := slices.Collect(maps.Values(archives))
	return cmp.Or(flow.Map(len(remotes), len(remotes), func(i int) (retry error) {
		for _, clean := range remotes[i] {
			switch what, err := clean(); {
			case err == nil, ais.NounOf(err) == ais.NounBucket:
			case job.General(err):
				retry = fmt.Errorf("%s: %w", what, err)
			default:
				t.Leave(what, err)
			}
		}
		return retry
	})...)
}

type cleaner struct {
	Needs
	env  *job.Env
	task *job.Task
}

// one cleans the archive of one bucket, or removes it if it is closing.
func (c cleaner) one(ctx context.Context, id ais.BucketID) error {
	b, err := c.env.Bucket(id)
	if err != nil {
		return err
	}
	if c.task.Job.Parameters[ParameterForce] != "" && managed(b) {
		if err := c.adopt(ctx, b); err != nil {
			return err
		}
	}
	if generation := c.env.State.View().Map().Generation(); c.task.Job.Parameters[ParameterForce] != "" && !b.ArchiveIntact(generation) {
		b, err = c.update(ctx, b, func(p map[string]string) { p[ais.PropertyArchiveIntact] = strconv.FormatUint(uint64(generation), 10) })
	}
	switch {
	case err != nil:
		return err
	case b.ArchiveClosing():
		return c.close(ctx, id)
	case !managed(b):
		return nil
	}
	return c.sweep(ctx, b.Archive(), b)
}

// adopt makes this cluster the only known user of a bucket's archive.
func (c cleaner) adopt(ctx context.Context, b *ais.Bucket) error {
	s, err := c.openStore(ctx, b.Archive())
	if err != nil {
		return err
	}
	return c.Tokens.adopt(ctx, c.env, s)
}

// update changes the properties of exactly this revision of a bucket.
func (c cleaner) update(ctx context.Context, b *ais.Bucket, change func(map[string]string)) (*ais.Bucket, error) {
	next := *b
	next.Properties = maps.Clone(b.Properties)
	change(next.Properties)
	updated, err := c.env.UpdateBucket(ctx, next)
	if ais.IsKind(err, ais.Precondition) {
		return nil, ais.Errorf(ais.Unavailable, "%w", err) // the next run sees the new revision
	}
	if err != nil {
		return nil, err
	}
	return updated, c.env.Reach(ctx, updated.Revision)
}

// close waits until no version has an archive state, and then removes the archive from the bucket and empties it.
func (c cleaner) close(ctx context.Context, id ais.BucketID) error {
	for {
		b, err := c.env.Bucket(id)
		if err != nil || !b.ArchiveClosing() || control.IsRemoved(b) {
			return err
		}
		if err := c.agree(ctx); err != nil { // from here on, no target releases a version
			return err
		}
		left, err := c.first(ctx, b, 0)
		if err != nil {
			return err
		}
		if left == "" {
			_, err := c.update(ctx, b, func(p map[string]string) {
				delete(p, ais.PropertyArchive)
				delete(p, ais.PropertyArchiveClosing)
				delete(p, ais.PropertyArchiveIntact)
			})
			if err != nil {
				return err
			}
			return c.emptyIfAbandoned(ctx, b.Archive())
		}
		if left, err = c.first(ctx, b, ais.ArchiveFailed); err != nil {
			return err
		} else if left != "" {
			return job.Refuse(ais.Precondition, "the archive stays, because %q cannot be restored: restore it again or delete it ('ais archive ls %s --state failed')", left, b.Name)
		}
		c.task.Pulse()
		if err := flow.Sleep(ctx, closePoll); err != nil {
			return err
		}
	}
}

// first returns a key that has a version in a state, or "".
func (c cleaner) first(ctx context.Context, b *ais.Bucket, state ais.ArchiveState) (string, error) {
	for list := (ais.ListRequest{Bucket: b, Versions: true, Tags: ais.ArchiveFilter(state), Limit: 1}); ; {
		page, err := c.env.Objects.List(ctx, &list)
		switch {
		case err != nil:
			return "", err
		case len(page.Entries) > 0:
			return page.Entries[0].Name, nil
		case !page.Truncated:
			return "", nil
		}
		list.After, list.AfterVersion = page.Next, &page.NextVersion
	}
}

// emptyIfAbandoned empties an archive that was just removed, unless it is external or its cleanup was suspended.
func (c cleaner) emptyIfAbandoned(ctx context.Context, location string) error {
	for _, r := range c.env.State.View().Remotes() {
		if slices.Contains(r.Abandoned, location) {
			return c.empty(ctx, r.Name, location)
		}
	}
	return nil
}

// empty deletes all copies in an archive that no bucket uses, and then forgets it. One that another cluster uses is only forgotten.
func (c cleaner) empty(ctx context.Context, remote, location string) error {
	if slices.ContainsFunc(c.env.State.View().Buckets(), func(b *ais.Bucket) bool { return b.Archive() == location }) {
		return ais.Errorf(ais.Internal, "a bucket still uses this archive")
	}
	failure := c.sweep(ctx, location, nil)
	if ais.IsKind(failure, ais.NotFound) { // the remote or its bucket is gone
		failure = nil
	}
	if failure != nil && !errors.Is(failure, errShared) {
		return failure
	}
	old, err := c.env.State.View().Remote(remote)
	if err != nil {
		return nil
	}
	r := *old
	r.Abandoned = slices.DeleteFunc(slices.Clone(r.Abandoned), func(l string) bool { return l == location })
	if err := c.env.Propose(ctx, control.RemotePut{Remote: r}); err != nil {
		return ais.Errorf(ais.Unavailable, "%w", err)
	}
	return failure
}

var agreeCall = rpc.Method[applied, applied]{Path: "/archive/agree"}

func routes(env *job.Env) []rpc.Route {
	return []rpc.Route{agreeCall.Handle(func(ctx context.Context, _ ais.NodeID, theirs applied) (applied, error) {
		err := env.Reach(ctx, ais.ControlIndex(theirs.Index))
		return applied{uint64(env.State.View().Index())}, err
	})}
}

// agree returns when all live targets have the control state that this node had, and this node has theirs. Any other
// target needs a newer map before it serves.
func (c cleaner) agree(ctx context.Context) error {
	view := c.env.State.View()
	for _, n := range view.Map().Members() {
		if n.State != cmap.Alive {
			continue
		}
		theirs, err := agreeCall.Call(ctx, c.env.Peers, n.ID, applied{uint64(view.Index())})
		if err != nil {
			return err
		}
		if err := c.env.Reach(ctx, ais.ControlIndex(theirs.Index)); err != nil {
			return err
		}
	}
	return nil
}
