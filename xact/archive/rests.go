package archive

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

const (
	tries     = 7    // of a transient failure, before a job reports it
	restsMax  = 1000 // versions whose failure a target remembers for each kind; beyond that, their bucket rests
	bucketMax = 60   // the longest rest of a bucket, in ticks
	objectMax = 600  // and of a version, whose transfer may be long
)

// item is a version in a queue. Without a key it is the whole bucket.
type item struct {
	bucket   ais.BucketID
	key      string
	version  ais.VersionID
	modified int64 // an overwrite reuses the null version id
}

func (i item) whole() item { return item{bucket: i.bucket} }

func (i item) of(e *ais.ListEntry) item {
	return item{i.bucket, e.Name, e.Version, e.ModifiedUnix}
}

// rest is the pause of an item after a failure.
type rest struct {
	failures int // in a row; at least tries after one that is not transient
	until    time.Time
	why      error
	task     *job.Task // that met the last one
}

// reported says that the job no longer waits for the item, and fails with it. A later job tries it again.
func (r rest) reported() bool { return r.failures >= tries }

// ofRemote reports whether every request to the remote would meet an error.
func ofRemote(err error) bool {
	v := remote.VerdictOf(err)
	return v == remote.Away || v == remote.Misconfigured
}

func transient(err error) bool {
	return job.General(err) || ais.NounOf(err) == remote.NounFailing || remote.VerdictOf(err) == remote.Absent
}

// rests keeps what has failed out of the way of everything else. It outlives the jobs; losing it only repeats work.
type rests struct {
	tick time.Duration // between two scans of a queue, and the first rest

	mu  sync.Mutex
	all map[item]rest
	// blamed says when a version last met a failure of its whole remote. It may be the cause, as one that does not fit is.
	blamed   map[item]time.Time
	detached context.Context // from the job that added to all; a detector gets no context
}

func newRests() *rests {
	return &rests{tick: time.Second, all: map[item]rest{}, blamed: map[item]time.Time{}}
}

// fail begins the next rest of an item, unless it rests already. It reports whether the failure is now to be reported.
func (s *rests) fail(ctx context.Context, t *job.Task, i item, why error) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	longest := time.Duration(objectMax)
	if _, known := s.all[i]; i.key == "" || !known && len(s.all) >= restsMax {
		i, longest = i.whole(), bucketMax
	}
	r, now := s.all[i], time.Now()
	if now.Before(r.until) {
		return false
	}
	if r.failures++; !transient(why) {
		r.failures = max(r.failures, tries)
	}
	r.until, r.why, r.task = now.Add(s.tick*min(1<<min(r.failures-1, 10), longest)), why, t
	s.all[i], s.detached = r, context.WithoutCancel(ctx)
	return r.reported()
}

// blame sends a version to the end of its queue. Beyond restsMax it forgets the one that was blamed first.
func (s *rests) blame(i item) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.blamed[i] = time.Now(); len(s.blamed) > restsMax {
		delete(s.blamed, slices.MinFunc(slices.Collect(maps.Keys(s.blamed)), func(a, b item) int { return s.blamed[a].Compare(s.blamed[b]) }))
	}
}

// inTurn lists the versions of a queue, the blamed ones last and in the order of their failures.
func (s *rests) inTurn(ctx context.Context, env *job.Env, b *ais.Bucket, state ais.ArchiveState, do func(*ais.ListEntry) error) error {
	s.mu.Lock()
	blamed, whole := maps.Clone(s.blamed), item{bucket: b.ID}
	s.mu.Unlock()
	var last []*ais.ListEntry
	err := job.EachArchived(ctx, env, b, state, func(e *ais.ListEntry) error {
		if blamed[whole.of(e)].IsZero() {
			return do(e)
		}
		last = append(last, e)
		return nil
	})
	slices.SortFunc(last, func(x, y *ais.ListEntry) int { return blamed[whole.of(x)].Compare(blamed[whole.of(y)]) })
	for i := 0; i < len(last) && err == nil; i++ {
		err = do(last[i])
	}
	return err
}

func (s *rests) resting(i item) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Now().Before(s.all[i].until)
}

// recover forgets the failures of items whose rest is over.
func (s *rests) recover(items ...item) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, i := range items {
		if !time.Now().Before(s.all[i].until) {
			delete(s.all, i)
		}
	}
}

func (s *rests) forget(which func(item) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.all, func(i item, _ rest) bool { return which(i) })
}

// snapshot returns the rests, and a context that is set if there are any.
func (s *rests) snapshot() (map[item]rest, context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.all), s.detached
}
