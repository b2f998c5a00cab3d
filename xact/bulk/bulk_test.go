package bulk

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

const started = 5000 // Unix milliseconds

// store is one bucket and its gate. A key with "secret" may not be read, one with "kept" not deleted, one with
// "busy" is written while it is copied, and a copy of one with "large" exceeds the quota.
type store struct {
	job.Objects
	mu      sync.Mutex
	objects map[string]ais.Object
}

func (s *store) keys() []string { return slices.Sorted(maps.Keys(s.objects)) }

func (s *store) List(_ context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	page := &ais.ListPage{}
	for _, key := range s.keys() {
		if key > r.After && strings.HasPrefix(key, r.Prefix) {
			page.Entries = append(page.Entries, ais.ListEntry{Name: key, Size: 1})
		}
	}
	return page, nil
}

type opened struct {
	ais.ObjectReader
	object ais.Object
}

func (o *opened) Object() *ais.Object { return &o.object }
func (*opened) Close() error          { return nil }

func (s *store) Open(_ context.Context, _ *ais.Bucket, key string, _ *ais.VersionID) (ais.ObjectReader, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o, ok := s.objects[key]
	if !ok {
		return nil, ais.Errorf(ais.NotFound, "missing")
	}
	return &opened{object: o}, nil
}

func (s *store) CopyFor(_ context.Context, _ job.Pass, c *ais.CopyRequest, _ func(objects, bytes int64)) []ais.CopyOutcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old, ok := s.objects[c.As[0]]; ok && old.ModifiedUnix/1000 > c.Before {
		return []ais.CopyOutcome{{}}
	}
	if strings.Contains(c.Names[0], "large") {
		return []ais.CopyOutcome{{Err: ais.NounErrorf(ais.Exhausted, ais.NounQuota, "over quota")}}
	}
	source := s.objects[c.Names[0]]
	s.objects[c.As[0]] = source
	if strings.Contains(c.Names[0], "busy") {
		source.Modified[15]++
		s.objects[c.Names[0]] = source
	}
	return []ais.CopyOutcome{{Copied: true}}
}

func (s *store) DeleteFor(_ context.Context, _ job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range requests {
		delete(s.objects, r.Name)
	}
	return make([]ais.DeleteOutcome, len(requests))
}

type starter struct {
	*store
	revoked bool
}

func (s starter) List(context.Context, map[string]string, *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{}, refuseIf(s.revoked)
}

func (s starter) Stat(ctx context.Context, _ map[string]string, b *ais.Bucket, key string) (*ais.Object, error) {
	r, err := s.Open(ctx, b, key, nil)
	if err != nil {
		return nil, err
	}
	return r.Object(), refuseIf(strings.Contains(key, "secret"))
}

func (starter) AllowCopy(context.Context, map[string]string, *ais.Bucket, string, *ais.Object, *ais.Bucket, string) error {
	return nil
}

func (starter) AllowDelete(_ context.Context, _ map[string]string, _ *ais.Bucket, key string) error {
	return refuseIf(strings.Contains(key, "kept"))
}

func refuseIf(denied bool) error {
	if denied {
		return ais.Errorf(ais.Denied, "denied")
	}
	return nil
}

func TestWork(t *testing.T) {
	r := jobtest.New(t, 1)
	b := r.CreateBucket("data", nil)
	for _, c := range []struct {
		name, action, toPrefix string
		keys, earlier, want    string // earlier is a key that this job has copied before
		revoked                bool
		done, left             int64
	}{
		{name: "delete", action: Delete, keys: "a/1 a/kept ab", want: "a/kept ab", done: 1, left: 1},
		{name: "copy", action: Copy, toPrefix: "n/", keys: "a/1 a/kept a/secret", want: "a/1 a/kept a/secret n/1 n/kept", done: 2, left: 1},
		{name: "rename", action: Rename, toPrefix: "n/", keys: "a/1 a/x/2", want: "n/1 n/x/2", done: 2},
		{name: "no copy without the right to delete", action: Rename, toPrefix: "n/", keys: "a/kept", want: "a/kept", left: 1},
		{name: "name taken", action: Rename, toPrefix: "n/", keys: "a/1 n/1", want: "a/1 n/1", left: 1},
		{name: "changed during the copy", action: Rename, toPrefix: "n/", keys: "a/busy", want: "a/busy n/busy", left: 1},
		{name: "resumed", action: Rename, toPrefix: "n/", keys: "a/1", earlier: "n/1", want: "n/1", done: 1},
		{name: "upwards", action: Rename, keys: "a/1 a/a/2", want: "1 a/a/2", done: 1, left: 1},
		{name: "right to list revoked", action: Delete, keys: "a/1", want: "a/1", revoked: true},
	} {
		s := &store{objects: map[string]ais.Object{}}
		for key := range strings.FieldsSeq(c.keys) {
			s.objects[key] = ais.Object{ModifiedUnix: started - 1}
		}
		if c.earlier != "" {
			s.objects[c.earlier] = ais.Object{ModifiedUnix: started + 1}
		}
		r.Env.Objects = s
		x := jobtest.On(b.ID, parameterAction, c.action, job.ParameterPrefix, "a/", parameterToPrefix, c.toPrefix)
		x.Created = started
		report := r.Run(New(starter{s, c.revoked}), x, "")
		got := strings.Join(s.keys(), " ")
		completes := c.left == 0 && !c.revoked
		if got != c.want || report.Progress.Objects != c.done || report.Left != c.left || (report.Stage == job.Done) != completes {
			t.Errorf("%s: got %q and %+v, want %q with %d done and %d left", c.name, got, report, c.want, c.done, c.left)
		}
	}
}

func TestQuotaEndsTheJobUnlessARenameAdvances(t *testing.T) {
	r := jobtest.New(t, 1)
	b := r.CreateBucket("data", nil)
	for _, c := range []struct {
		action, keys string
		hopeless     bool
		done         int64
	}{
		{Copy, "a/1 a/large a/z", true, 2},
		{Rename, "a/large", true, 0},
		{Rename, "a/large a/z", false, 1},
	} {
		s := &store{objects: map[string]ais.Object{}}
		for key := range strings.FieldsSeq(c.keys) {
			s.objects[key] = ais.Object{}
		}
		r.Env.Objects = s
		x := jobtest.On(b.ID, parameterAction, c.action, job.ParameterPrefix, "a/", parameterToPrefix, "n/")
		report := r.Run(New(starter{store: s}), x, "")
		if report.Stage == job.Done || (report.Stage == job.Hopeless) != c.hopeless || report.Progress.Objects != c.done {
			t.Errorf("%s of %s: got %+v, want hopeless=%t with %d done", c.action, c.keys, report, c.hopeless, c.done)
		}
	}
}

func TestRefusedRequests(t *testing.T) {
	r := jobtest.New(t, 1)
	b := r.CreateBucket("data", nil)
	for _, q := range []Request{
		{Action: "move", Prefix: "a/"},
		{Action: Delete},
		{Action: Delete, Prefix: "a/", ToPrefix: "b/"},
		{Action: Copy, Prefix: "a/", ToPrefix: "a/"},
		{Action: Rename, Prefix: "a/", ToPrefix: "a/b/"},
	} {
		q.From, q.To = b, b
		if _, err := q.Job(r.Env.State.View(), "id", time.Now()); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%s %q to %q: got %v, want a refusal", q.Action, q.Prefix, q.ToPrefix, err)
		}
	}
}
