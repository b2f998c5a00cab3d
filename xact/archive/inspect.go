package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	steps "github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

const (
	parameterAll  = "all"
	parameterPass = "pass" // counts the automatic jobs, and so selects their samples

	// notInspected is in the error of a job that had to skip an archive.
	notInspected = "its archive was not inspected"
)

// NewInspect returns the kind that checks the copies of archived versions: that each exists with its size, and the
// SHA-256 of a sample.
func NewInspect(n Needs) job.Kind {
	return job.Kind{Name: InspectName, Says: "Check that the archived copies exist, and verify the content of a sample",
		Way: job.Partitioned, Scope: job.OfBucket, Startable: true, BucketOptional: true, Yields: true,
		Parameters: []job.Parameter{{Name: parameterAll, Flag: true, Says: "verify the content of every copy"}},
		Tries:      7, Step: stallMax, Batch: 4, Memory: 8 << 20, Kept: 100, Check: checkInspect, Due: dueInspect, Work: n.inspect}
}

func checkInspect(s job.Start) error {
	if b, named := s.View.BucketByID(s.Job.Scope.Bucket); named && !managed(b) {
		return job.Refuse(ais.Precondition, "bucket %q has no archive on a remote", b.Name)
	}
	return nil
}

func periodOf(v *control.View) time.Duration {
	return v.ConfigOf("").Get(control.InspectArchivePeriod).Duration()
}

func dueInspect(v *control.View, now time.Time) []job.Candidate {
	if !slices.ContainsFunc(v.Buckets(), managed) {
		return nil
	}
	pass := 0
	if last := job.LastAutomatic(v, InspectName); last != nil {
		if now.Sub(time.UnixMilli(last.Created)).Abs() < periodOf(v) {
			return nil
		}
		pass = passOf(last) + 1
	}
	return []job.Candidate{{Kind: InspectName, Detected: now.UnixMilli(), Reason: "archives are inspected once in inspect.archive_period",
		Parameters: map[string]string{parameterPass: strconv.Itoa(pass)}}}
}

// passOf returns the number of an automatic job, and an arbitrary one for any other.
func passOf(x *control.Xaction) int {
	if pass, err := strconv.Atoi(x.Parameters[parameterPass]); err == nil {
		return pass
	}
	return int(crc32.ChecksumIEEE([]byte(x.ID)) % 100)
}

// sampled reports whether a pass reads a copy. Consecutive passes read consecutive shares, so 100/percent of them read all.
func sampled(locator string, pass, percent int) bool {
	return (int(crc32.ChecksumIEEE([]byte(locator))%100)+pass*percent)%100 < percent
}

// inspection is one run on a target. It inspects all remotes at once.
type inspection struct {
	Needs
	env  *job.Env
	task *job.Task

	mu      sync.Mutex
	reached map[string]position // by remote; the checkpoint
	rate    flow.Rate
}

// position says that the buckets with lower ids are done, and this one up to a key.
type position struct {
	Bucket ais.BucketID `json:"bucket"`
	After  string       `json:"after,omitempty"`
}

func (n Needs) inspect(ctx context.Context, env *job.Env, t *job.Task) error {
	in := &inspection{Needs: n, env: env, task: t, reached: map[string]position{}}
	_ = json.Unmarshal([]byte(t.At), &in.reached) // without a checkpoint it starts over
	from, buckets := maps.Clone(in.reached), map[string][]*ais.Bucket{}
	for _, b := range env.ArchivingBuckets(env.State.View()) {
		if name := remoteOf(b); managed(b) && b.ID >= from[name].Bucket && cmp.Or(t.Job.Scope.Bucket, b.ID) == b.ID {
			buckets[name] = append(buckets[name], b)
		}
	}
	var remotes sync.WaitGroup
	var first sync.Once
	var skipped error // it outranks the single objects in the result
	for name, all := range buckets {
		remotes.Go(func() {
			for _, b := range slices.SortedFunc(slices.Values(all), func(a, b *ais.Bucket) int { return cmp.Compare(a.ID, b.ID) }) {
				after := ""
				if b.ID == from[name].Bucket {
					after = from[name].After
				}
				if err := in.bucket(ctx, b, after); ctx.Err() != nil {
					return
				} else if err != nil && !outdated(err) {
					t.Leave(b.Name, fmt.Errorf("%s: %w", notInspected, err))
					first.Do(func() { skipped = ais.Errorf(ais.Precondition, "bucket %q: %s: %w", b.Name, notInspected, err) })
				}
				in.reach(b, position{Bucket: b.ID + 1})
			}
		})
	}
	remotes.Wait()
	return cmp.Or(context.Cause(ctx), skipped)
}

func (in *inspection) reach(b *ais.Bucket, p position) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.reached[remoteOf(b)] = p
	if text, err := json.Marshal(in.reached); err == nil {
		in.task.Reached(string(text))
	}
}

// bucket inspects the copies of the keys after one, of which this target is the home.
func (in *inspection) bucket(ctx context.Context, b *ais.Bucket, after string) error {
	m := &mover{Needs: in.Needs, env: in.env, task: in.task, bucket: b}
	list := ais.ListRequest{Bucket: b, After: after, Versions: true, Tags: ais.ArchiveFilter(0), Limit: ais.ListLimitMax}
	for key, page := after, (&ais.ListPage{Truncated: true}); page.Truncated; list.After, list.AfterVersion = page.Next, &page.NextVersion {
		err := in.persist(ctx, func() (err error) {
			page, err = in.env.Home.List(ctx, in.env.State.View().Map().Version(), &list)
			return err
		})
		if err != nil {
			return err
		}
		for _, e := range page.Entries {
			if e.Name != key {
				in.reach(b, position{b.ID, key})
				key = e.Name
			}
			switch err := in.persist(ctx, func() error { return in.version(ctx, m, &e) }); {
			case ctx.Err() != nil, ofRemote(err), ais.NounOf(err) == ais.NounBucket:
				return err
			case err != nil && !outdated(err):
				in.task.Leave(b.Name+"/"+e.Name, err)
			}
		}
	}
	return nil
}

// persist repeats do after a transient failure. An automatic job waits for a remote that is away until its period is over.
func (in *inspection) persist(ctx context.Context, do func() error) error {
	for try := 1; ; try++ {
		err := do()
		waits := job.Automatic(in.task.Job) && remote.VerdictOf(err) == remote.Away && time.Since(time.UnixMilli(in.task.Job.Created)) < periodOf(in.env.State.View())
		if !waits && (!job.General(err) || ofRemote(err) || outdated(err) || try >= tries) {
			return err
		}
		for range min(1<<min(try-1, 10), bucketMax) {
			if err := in.task.Wait(ctx, err); err != nil {
				return err
			}
		}
	}
}

// version checks the copy of a version, records the finding in a stub, and replaces the bad copy of any other version.
func (in *inspection) version(ctx context.Context, m *mover, e *ais.ListEntry) error {
	o, err := in.Store.Stat(ctx, m.bucket, e.Name, &e.Version)
	if err != nil {
		return err
	}
	a := o.Attributes.Archive
	if a == nil || a.State != ais.ArchiveReleased && a.State != ais.ArchiveFailed && a.State != ais.ArchiveRestored {
		return nil // the jobs archive and stage verify the others
	}
	s, err := in.openStore(ctx, a.Store)
	if err != nil {
		return err
	}
	s.moved = func(bytes int) error { return in.pace(ctx, bytes) }
	switch at, x := copyOf(o, a.Locator), in.task.Job; {
	case !a.Verified():
		err = s.damaged("was not uploaded completely")
	case a.State == ais.ArchiveFailed, x.Parameters[parameterAll] != "",
		sampled(a.Locator, passOf(x), in.env.Config().Get(control.InspectArchiveSample).Percent()):
		err = s.verify(ctx, at, o.Size, a.SHA256)
	default:
		err = s.exists(ctx, at, o.Size)
	}
	if err != nil && !errors.Is(err, errDamaged) {
		return err
	}
	in.task.Done(1, 0)
	switch {
	case err == nil && a.State == ais.ArchiveFailed:
		return m.apply(ctx, o, nil, func(*ais.Bucket) steps.Step { return steps.Intact(a.Locator) })
	case err == nil:
		return nil
	case a.IsStub():
		return m.fail(ctx, o, err)
	}
	in.env.Log.Warn("archiving an object again", "bucket", m.bucket.Name, "key", o.Name, "err", err)
	at, sum, err := m.upload(ctx, s, o, steps.Renew)
	if err != nil {
		return err
	}
	return m.apply(ctx, o, nil, func(*ais.Bucket) steps.Step { return steps.Renewed(at.locator, sum) })
}

// pace counts bytes, and waits until they are within inspect.archive_bandwidth.
func (in *inspection) pace(ctx context.Context, bytes int) error {
	in.task.Done(0, int64(bytes))
	until := in.rate.Spend(int64(bytes), in.env.Config().Get(control.InspectArchiveBandwidth).Size())
	for time.Now().Before(until) {
		if err := flow.Sleep(ctx, min(time.Until(until), time.Second)); err != nil {
			return err
		}
		in.task.Pulse()
	}
	return nil
}

// exists checks that a copy is there, with its size.
func (s *store) exists(ctx context.Context, c remoteCopy, size int64) error {
	o, err := s.remote.Stat(ctx, s.path(c), remote.Read{})
	if err != nil {
		return s.judge(err)
	}
	return s.checkSize(o.Size, size)
}
