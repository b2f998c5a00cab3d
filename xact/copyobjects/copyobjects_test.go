package copyobjects

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// store is two buckets and their gate. Keys that contain "secret" may not be read, and those with "kept" not deleted.
type store struct {
	job.Objects
	keys map[string][]string // by bucket, sorted
	did  []string
}

func (s *store) Stat(_ context.Context, _ map[string]string, b *ais.Bucket, key string) (*ais.Object, error) {
	switch {
	case strings.Contains(key, "secret"):
		return nil, ais.Errorf(ais.Denied, "denied")
	case !slices.Contains(s.keys[b.Name], key):
		return nil, ais.Errorf(ais.NotFound, "missing")
	}
	return &ais.Object{Size: 1}, nil
}

func (s *store) AllowCopy(context.Context, map[string]string, *ais.Bucket, string, *ais.Object, *ais.Bucket, string) error {
	return nil
}

func (s *store) AllowDelete(_ context.Context, _ map[string]string, _ *ais.Bucket, key string) error {
	if strings.Contains(key, "kept") {
		return ais.Errorf(ais.Denied, "denied")
	}
	return nil
}

func (s *store) CopyFor(_ context.Context, _ job.Pass, c *ais.CopyRequest, _ func(objects, bytes int64)) []ais.CopyOutcome {
	for i, key := range c.Names {
		s.did = append(s.did, key+">"+c.Destination(i))
	}
	return make([]ais.CopyOutcome, len(c.Names))
}

func (s *store) DeleteFor(_ context.Context, _ job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	for _, r := range requests {
		s.did = append(s.did, fmt.Sprintf("-%s@%d", r.Name, r.Condition.IfUnmodifiedSince))
	}
	return make([]ais.DeleteOutcome, len(requests))
}

// starter lists two keys at a time.
type starter struct{ *store }

func (s starter) List(_ context.Context, _ map[string]string, r *ais.ListRequest) (*ais.ListPage, error) {
	page := &ais.ListPage{}
	for _, key := range s.keys[r.Bucket.Name] {
		if key > r.After && strings.HasPrefix(key, r.Prefix) && !page.Truncated {
			page.Entries = append(page.Entries, ais.ListEntry{Name: key})
			page.Next = key
			page.Truncated = len(page.Entries) == 2
		}
	}
	return page, nil
}

func TestWork(t *testing.T) {
	r := jobtest.New(t, 1)
	from, to := r.CreateBucket("old", nil), r.CreateBucket("new", nil)
	for _, c := range []struct {
		parameters []string
		at, want   string
		left       int64
	}{
		{want: "a.x>a.x a1>a1 a2>a2 x>x", left: 1},
		{at: "copy:a1", parameters: []string{"prefix", "a"}, want: "a2>a2"},
		{parameters: []string{"names", "x\na.x\ngone\n", "prepend", "p/", "extensions", `{"x":".y"}`}, want: "a.x>p/a.y x>p/x", left: 1},
		{parameters: []string{"template", "a{1..9}"}, want: "a1>a1 a2>a2"},
		{parameters: []string{"template", "a{2..99999}", "sync", "true"}, want: "a2>a2 -a3@7"},
		{parameters: []string{"names", "a1\na3\na4\n", "sync", "true"}, want: "a1>a1 -a3@7"},
		{at: "prune:a1", parameters: []string{"sync", "true"}, want: "-a3@7", left: 2}, // the source may have what it does not show
		{parameters: []string{"prefix", "a", "sync", "true", "dry_run", "true"}},
	} {
		s := &store{keys: map[string][]string{"old": {"a.x", "a1", "a2", "secret", "x"}, "new": {"a1", "a3", "kept", "secret2"}}}
		r.Env.Objects = s
		x := jobtest.On(from.ID, append(c.parameters, job.IDParameter(job.ParameterTo), fmt.Sprint(uint64(to.ID)))...)
		x.Created = 7000
		report := r.Run(New(Needs{Starter: starter{s}}), x, c.at)
		got := strings.Join(s.did, " ")
		if got != c.want || report.Left != c.left || (report.Stage == job.Done) != (c.left == 0) {
			t.Errorf("%q from %q: got %q and %+v, want %q with %d keys left", c.parameters, c.at, got, report, c.want, c.left)
		}
	}
}
