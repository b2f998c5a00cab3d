package removebucket

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/test/nodetest"
	"github.com/ais/ais/xact/job"
)

// pageSize splits the versions of a key over pages.
const pageSize = 3

// store is one bucket with 5 keys of two versions each, and 20 uploads.
type store struct {
	job.Objects
	env      *job.Env
	buckets  *control.Buckets
	job      *control.Xaction
	versions []ais.ListEntry

	denied  string             // a key
	deleted func(string) error // called before each delete

	mu      sync.Mutex
	uploads []ais.Upload
}

func newStore(t *testing.T) *store {
	c := nodetest.New(t, 1)
	b := c.CreateBucket("photos", nil)
	s := &store{job: &control.Xaction{ID: "j", Kind: Name, Scope: control.XactionScope{Bucket: b.ID}, Created: 1}, deleted: func(string) error { return nil }}
	s.buckets = control.NewBuckets(c.Nodes[0], s, time.Now)
	c.Apply(control.XactionCreate{Xaction: *s.job})
	s.env = &job.Env{Self: 1, State: c.Nodes[0].State, Objects: s, Home: storeHome{s}, Guard: s}
	s.env.Peers = rpc.CallerFunc(func(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
		return rpc.Local(ctx, s.kind().Routes(s.env), to, route, request)
	})
	for i := range 10 {
		s.versions = append(s.versions, ais.ListEntry{Name: fmt.Sprint("k", i/2), Version: ais.VersionID{byte(100 - i)}, Size: 7})
	}
	for i := range 20 {
		s.uploads = append(s.uploads, ais.Upload{Name: fmt.Sprint("u", i)})
	}
	return s
}

// storeHome is the only target.
type storeHome struct{ *store }

func (s storeHome) List(_ context.Context, _ ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	left := slices.DeleteFunc(slices.Clone(s.versions), func(e ais.ListEntry) bool {
		return e.Name < r.After || e.Name == r.After && e.Version[0] >= r.AfterVersion[0]
	})
	if len(left) <= pageSize {
		return &ais.ListPage{Entries: left}, nil
	}
	last := left[pageSize-1]
	return &ais.ListPage{Entries: left[:pageSize], Truncated: true, Next: last.Name, NextVersion: last.Version}, nil
}

func (s storeHome) ListUploads(context.Context, ais.MapVersion, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{Uploads: slices.Clone(s.uploads)}, nil
}

func (s *store) DeleteFor(_ context.Context, _ job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	done := make([]ais.DeleteOutcome, len(requests))
	for i, r := range requests {
		if done[i].Err = s.deleted(r.Name); done[i].Err == nil {
			s.versions = slices.DeleteFunc(s.versions, func(e ais.ListEntry) bool { return e.Name == r.Name && e.Version == *r.Version })
		}
	}
	return done
}

func (s *store) AbortFor(_ context.Context, _ job.Pass, _ *ais.Bucket, name string, _ ais.WriteID) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.uploads = slices.DeleteFunc(s.uploads, func(u ais.Upload) bool { return u.Name == name })
	return nil
}

func (s *store) AllowRemoval(_ context.Context, _ *control.Xaction, _ *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error {
	if slices.ContainsFunc(versions, func(e ais.ListEntry) bool { return e.Name == s.denied }) ||
		slices.ContainsFunc(uploads, func(u ais.Upload) bool { return u.Name == s.denied }) {
		return ais.Errorf(ais.Denied, "not %s", s.denied)
	}
	return nil
}

func (s *store) DeleteBucket(ctx context.Context, name string) error {
	return s.buckets.DeleteBucket(ctx, name)
}

func (s *store) Empty(context.Context, *ais.Bucket) (bool, error) { return s.count() == 0, nil }

func (s *store) Enter(ctx context.Context, _ job.Pass) (context.Context, func(), error) {
	return ctx, func() {}, nil
}

func (s *store) count() int { return len(s.versions) + len(s.uploads) }

func (s *store) kind() job.Kind {
	usage := func(context.Context, []*ais.Bucket) ([]ais.BucketUsage, error) {
		return make([]ais.BucketUsage, 1), nil
	}
	return New(Needs{Removal: s, Usage: usage})
}

func (s *store) run(ctx context.Context, from job.Report) job.Report {
	from.ID = s.job.ID
	r := job.ResumeRun(s.job, from, nil)
	r.End(s.kind().Work(r.Start(ctx), s.env, r.Task))
	return r.Report()
}

// Releases up to 0.5.0 recorded a position and their counts.
func TestFinishesTheJobOfAnEarlierRelease(t *testing.T) {
	for _, at := range []string{`{"key":"k2","objects":6,"bytes":42}`, `{"deleting":true,"key":"k2","objects":30,"bytes":70}`} {
		s := newStore(t)
		r := s.run(t.Context(), job.Report{At: at})
		if r.Stage != job.Done || r.Progress.Objects != 30 || len(s.buckets.Buckets()) != 0 {
			t.Errorf("from %s: got %+v, want 30 objects and no bucket", at, r)
		}
		if r = s.run(t.Context(), r); r.Stage != job.Done {
			t.Errorf("a run without the bucket: got %+v, want it done", r)
		}
	}
}

func TestFailures(t *testing.T) {
	refuse := func(kind ais.Kind) func(*store) {
		return func(s *store) { s.deleted = func(string) error { return ais.Errorf(kind, "refused") } }
	}
	for name, test := range map[string]struct {
		prepare func(*store)
		stage   job.Stage
		kind    ais.Kind
		message string
		left    int
	}{
		"the last key is denied": {func(s *store) { s.denied = "k4" }, job.Hopeless, ais.Denied, "not k4", 30},
		"an upload is denied":    {func(s *store) { s.denied = "u19" }, job.Hopeless, ais.Denied, "not u19", 30},
		"a Deny comes later": {func(s *store) { s.deleted = func(string) error { s.denied = "k2"; return nil } },
			job.Hopeless, ais.Denied, "not k2", 27},
		"locked":      {refuse(ais.Denied), job.Hopeless, ais.Denied, "refused", 30},
		"unavailable": {refuse(ais.Unavailable), job.Broken, ais.Unavailable, "refused", 30},
		"a writer keeps up": {func(s *store) {
			s.versions = s.versions[:1]
			s.deleted = func(string) error {
				s.versions = append(s.versions, ais.ListEntry{Name: s.versions[0].Name + "x"})
				return nil
			}
		}, job.Hopeless, ais.Exists, `bucket "photos" is not empty`, 1},
	} {
		s := newStore(t)
		test.prepare(s)
		r := s.run(t.Context(), job.Report{})
		if err := ErrorOf(r.Error); r.Stage != test.stage || ais.KindOf(err) != test.kind || err.Error() != test.message || s.count() != test.left {
			t.Errorf("%s: got %s, %q, %d left; want %s, %s: %s, %d left", name, r.Stage, r.Error, s.count(), test.stage, test.kind, test.message, test.left)
		}
	}
}
