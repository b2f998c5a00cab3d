package expire

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/replicate"
)

// Name is the name of the kind.
const Name = "expire"

// Needs is what the kind needs from its node.
type Needs struct {
	Store Store
	// Metadata gives the tags of a version without reading its content. Nil: the version is opened.
	Metadata Metadata
	// Destination is needed to expire the versions of a bucket that replicates in both directions. Nil: it is not asked.
	Destination Destination
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
}

// Store changes the archive state of the versions of which this target is the home.
type Store interface {
	Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error)
}

// Metadata describes the versions of which this target is the home.
type Metadata interface {
	Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error)
}

// New returns the kind. It covers all buckets with one job a day, and the changed buckets with one more after a change.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Apply the lifecycle rules, and end expired restores and undo, in one bucket or in all",
		Way: job.Partitioned, Scope: job.OfBucket, Startable: true, BucketOptional: true, BySlot: true,
		Tries: 10, Step: 30 * time.Second, Batch: 4, Memory: 16 << 20, Kept: 100,
		Check: check, Due: due, Work: n.work,
	}
}

// The parameters of an automatic job. Each job carries forward what the next decision needs.
const (
	parameterDay   = "day"   // the start of the UTC day of the last full pass, in Unix milliseconds
	parameterIndex = "index" // the newest bucket revision that the job covers
	parameterSince = "since" // the job covers only buckets with a newer revision
	parameterRetry = "retry" // when to repeat the full pass because a job failed, in Unix milliseconds
)

// retryAfter is the time from a failed job to the next full pass.
const retryAfter = time.Hour

func inUse(b *ais.Bucket) bool { return !b.Deleting && !control.IsRemoved(b) }

// revisionOf returns the index of the last change that may have made versions due.
func revisionOf(b *ais.Bucket) ais.ControlIndex { return max(b.Revision, b.Unsnapshotted) }

// hasRules is false during an import, whose next pass would copy expired objects again.
func hasRules(b *ais.Bucket) bool {
	return b.Properties[lifecycle.Property] != "" && inUse(b) && b.Properties[ais.PropertyImport] == ""
}

// hasDeadlines reports whether restores or versions may expire without a rule.
func hasDeadlines(b *ais.Bucket) bool { return archives(b) || hasUndo(b) }

func hasWork(b *ais.Bucket) bool { return hasRules(b) || hasDeadlines(b) }

func check(s job.Start) error {
	b, named := s.View.BucketByID(s.Job.Scope.Bucket)
	switch {
	case named && uploadExpiry(s.View, b) > 0, !named && expiresAnyUploads(s.View):
	case named && hasDeadlines(b), !named && slices.ContainsFunc(s.View.Buckets(), hasDeadlines):
	case named && !hasEnabledRule(b):
		return job.Refuse(ais.Precondition, "bucket %q has no enabled lifecycle rule: add one with PutBucketLifecycleConfiguration first", b.Name)
	case !named && !slices.ContainsFunc(s.View.Buckets(), hasEnabledRule):
		return job.Refuse(ais.Precondition, "no bucket has an enabled lifecycle rule: add one with PutBucketLifecycleConfiguration first")
	}
	return nil
}

// hasEnabledRule also holds for rules that cannot be parsed, so that the job reports them.
func hasEnabledRule(b *ais.Bucket) bool {
	if !hasRules(b) {
		return false
	}
	c, err := lifecycle.Parse([]byte(b.Properties[lifecycle.Property]))
	return err != nil || slices.ContainsFunc(c.Rules, func(r lifecycle.Rule) bool { return r.Status == "Enabled" })
}

// number returns a parameter, or 0 if it is absent.
func number(x *control.Xaction, name string) int64 {
	n, _ := strconv.ParseInt(x.Parameters[name], 10, 64)
	return n
}

func due(v *control.View, now time.Time) []job.Candidate {
	newest := int64(0)
	for _, b := range v.Buckets() {
		if int64(revisionOf(b)) > newest && hasWork(b) {
			newest = int64(revisionOf(b))
		}
	}
	if newest == 0 && !expiresAnyUploads(v) {
		return nil
	}
	today := now.UTC().Truncate(24 * time.Hour).UnixMilli()
	c := job.Candidate{Kind: Name, Reason: "lifecycle rules run once a day", Detected: today,
		Parameters: map[string]string{parameterDay: strconv.FormatInt(today, 10), parameterIndex: strconv.FormatInt(newest, 10)}}
	last := job.LastAutomatic(v, Name)
	tomorrow := now.Add(24 * time.Hour).UnixMilli() // a later day is that of a wrong clock
	if last == nil || number(last, parameterDay) < today || number(last, parameterDay) > tomorrow {
		return []job.Candidate{c}
	}
	retry := number(last, parameterRetry)
	if retry == 0 && last.State == control.XactionFailed {
		retry = last.Ended + retryAfter.Milliseconds()
	}
	switch {
	case retry != 0 && (now.UnixMilli() >= retry || retry > tomorrow):
		c.Reason, c.Detected = "an earlier pass failed", retry
	case newest > number(last, parameterIndex):
		c.Reason, c.Detected = "buckets with lifecycle rules have changed", now.UnixMilli()
		if c.Parameters[parameterSince] = last.Parameters[parameterIndex]; retry != 0 {
			c.Parameters[parameterRetry] = strconv.FormatInt(retry, 10)
		}
	default:
		return nil
	}
	return []job.Candidate{c}
}

// passTime returns the time by which a job judges.
func passTime(clock *clustertime.Clock, t *job.Task) (time.Time, error) {
	if err := clock.Confirmed(); err != nil {
		return time.Time{}, err
	}
	// The job's own time is that of one node, whose clock may be ahead.
	return time.UnixMilli(min(t.Job.Created, clock.Earliest().UnixMilli())), nil
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	now, err := passTime(n.Time, t)
	if err != nil {
		return err
	}
	since := ais.ControlIndex(number(t.Job, parameterSince))
	want := func(b *ais.Bucket) bool {
		return revisionOf(b) > since && (hasWork(b) || uploadExpiry(env.State.View(), b) > 0)
	}
	return job.EachBucket(ctx, env, t, want, func(scan *job.Scan) error {
		if err := abortOldUploads(ctx, env, t, scan, now); err != nil {
			return err
		}
		if archives(scan.Bucket) {
			if err := n.endRestores(ctx, env, t, scan.Bucket, now); err != nil {
				return err
			}
		}
		ruled := hasRules(scan.Bucket)
		if hasUndo(scan.Bucket) {
			if err := free(ctx, env, t, scan, now, !ruled); err != nil {
				return err
			}
		}
		if !ruled {
			return nil
		}
		rules, err := lifecycle.Parse([]byte(scan.Bucket.Properties[lifecycle.Property]))
		if err != nil {
			return err
		}
		s := sweep{Needs: n, env: env, task: t, scan: scan, rules: rules, now: now}
		view := env.State.View()
		status, err := replicate.StatusOf(view, scan.Bucket, now)
		getsBack := err == nil && (status.TwoWay || status.Ring)
		if scan.Bucket.Paired() {
			s.sources = &sources{Needs: n, env: env, task: t, bucket: scan.Bucket, getsBack: getsBack, now: now}
			if peer, current := replicate.PeerOf(view, scan.Bucket); !current {
				s.sources.peer = peer
			}
		}
		if getsBack && n.Destination != nil {
			s.other = &otherSite{Destination: n.Destination, view: view, bucket: scan.Bucket, task: t}
			s.other.greet(ctx)
		}
		return s.run(ctx)
	})
}
