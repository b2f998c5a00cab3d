package removebucket

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/test/nodetest"
	"github.com/ais/ais/xact/job"
)

const (
	targets       = 3
	spreadKeys    = 200
	spreadUploads = 10
	homePage      = 10
)

// spread is one bucket on several targets. It has no listing of the whole bucket.
type spread struct {
	*nodetest.Cluster
	bucket  *ais.Bucket
	buckets *control.Buckets
	job     *control.Xaction

	restricted     bool
	denied, locked string                    // keys
	called         func(to ais.NodeID) error // before each call, with mu held
	deleted        func()                    // after each batch, with mu held
	replyTime      map[ais.NodeID]time.Duration

	mu      sync.Mutex
	keys    []string // in order
	uploads []string
	counted counts
}

type counts struct{ calls, listed, batches, remoteDeletes int }

// spreadTarget is the objects as one target sees them.
type spreadTarget struct {
	job.Objects
	*spread
	id ais.NodeID
}

type spreadHome spreadTarget

func newSpread(t *testing.T) *spread {
	s := &spread{Cluster: nodetest.New(t, targets), called: func(ais.NodeID) error { return nil }, deleted: func() {}}
	s.bucket = s.CreateBucket("photos", nil)
	s.buckets = control.NewBuckets(s.Nodes[0], s, time.Now)
	s.job = &control.Xaction{ID: "0123456789abcdef", Kind: Name, Scope: control.XactionScope{Bucket: s.bucket.ID}, Created: 1}
	s.Apply(control.XactionCreate{Xaction: *s.job})
	for i := range spreadKeys {
		s.keys = append(s.keys, fmt.Sprintf("k%03d", i))
	}
	for i := range spreadUploads {
		s.uploads = append(s.uploads, fmt.Sprint("u", i))
	}
	return s
}

func (s *spread) homeOf(key string) ais.NodeID {
	view := s.Nodes[0].View()
	home, _ := view.Map().Home(cmap.SlotOf(uint64(view.Cluster().HashSeed), s.bucket.ID, key))
	return home
}

// pages returns how many one pass over all targets has.
func (s *spread) pages() (pages int) {
	held := map[ais.NodeID]int{}
	for _, key := range s.keys {
		held[s.homeOf(key)]++
	}
	for _, keys := range held {
		pages += (keys + homePage - 1) / homePage
	}
	return pages
}

func (h spreadHome) own(m ais.MapVersion, names []string, after string) ([]string, error) {
	if m != h.Nodes[0].View().Map().Version() {
		return nil, ais.Errorf(ais.StaleMap, "another map")
	}
	return slices.DeleteFunc(slices.Clone(names), func(key string) bool { return key <= after || h.homeOf(key) != h.id }), nil
}

func (h spreadHome) List(_ context.Context, m ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	keys, err := h.own(m, h.keys, r.After)
	page := &ais.ListPage{Truncated: len(keys) > homePage}
	for _, key := range keys[:min(len(keys), homePage)] {
		page.Entries = append(page.Entries, ais.ListEntry{Name: key, Size: 7})
		page.Next = key
	}
	h.counted.listed += len(page.Entries)
	return page, err
}

func (h spreadHome) ListUploads(_ context.Context, m ais.MapVersion, _ *ais.UploadListRequest) (*ais.UploadPage, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	names, err := h.own(m, h.uploads, "")
	page := &ais.UploadPage{}
	for _, name := range names {
		page.Uploads = append(page.Uploads, ais.Upload{Name: name})
	}
	return page, err
}

func (t spreadTarget) DeleteFor(_ context.Context, _ job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.counted.batches++
	done := make([]ais.DeleteOutcome, len(requests))
	for i, r := range requests {
		if t.homeOf(r.Name) != t.id {
			t.counted.remoteDeletes++
		}
		if r.Name == t.locked {
			done[i].Err = ais.Errorf(ais.Denied, "locked")
			continue
		}
		t.keys = slices.DeleteFunc(t.keys, func(key string) bool { return key == r.Name })
	}
	t.deleted()
	return done
}

func (t spreadTarget) AbortFor(_ context.Context, _ job.Pass, _ *ais.Bucket, name string, _ ais.WriteID) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.uploads = slices.DeleteFunc(t.uploads, func(key string) bool { return key == name })
	return nil
}

func (s *spread) AllowRemoval(ctx context.Context, x *control.Xaction, b *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error {
	return (&store{denied: s.denied}).AllowRemoval(ctx, x, b, versions, uploads)
}

func (s *spread) MayDeleteAll(context.Context, *control.Xaction, *ais.Bucket) bool {
	return !s.restricted
}

func (s *spread) DeleteBucket(ctx context.Context, name string) error {
	return s.buckets.DeleteBucket(ctx, name)
}

func (s *spread) Empty(context.Context, *ais.Bucket) (bool, error) { return s.left() == 0, nil }

func (s *spread) left() int { return len(s.keys) + len(s.uploads) }

func (s *spread) usage(context.Context, []*ais.Bucket) ([]ais.BucketUsage, error) {
	return []ais.BucketUsage{{Usage: ais.Usage{Versions: int64(len(s.keys)), Bytes: 7 * int64(len(s.keys))}}}, nil
}

func (s *spread) env(id ais.NodeID) *job.Env {
	t := spreadTarget{spread: s, id: id}
	return &job.Env{Self: id, State: s.Nodes[id-1].State, Objects: t, Home: spreadHome(t), Guard: &store{}, Peers: s}
}

func (s *spread) kind() job.Kind { return New(Needs{Removal: s, Usage: s.usage}) }

func (s *spread) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	s.mu.Lock()
	s.counted.calls++
	err := s.called(to)
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	reply, err := rpc.Local(ctx, s.kind().Routes(s.env(to)), to, route, request)
	if wait := s.replyTime[to]; wait > 0 && flow.Sleep(ctx, wait) != nil {
		return nil, ais.Errorf(ais.Canceled, "the caller has left")
	}
	return reply, err
}

func (s *spread) run(ctx context.Context, from job.Report) job.Report {
	from.ID = s.job.ID
	r := job.ResumeRun(s.job, from, nil)
	r.End(s.kind().Work(r.Start(ctx), s.env(1), r.Task))
	return r.Report()
}

func (s *spread) wantRemoved(t *testing.T, r job.Report) {
	t.Helper()
	const objects, bytes = spreadKeys + spreadUploads, 7 * spreadKeys
	want := control.Progress{Objects: objects, ObjectsTotal: objects, Bytes: bytes, BytesTotal: bytes}
	if r.Stage != job.Done || r.Progress != want || len(s.buckets.Buckets()) != 0 {
		t.Errorf("got %+v, want %+v and no bucket", r, want)
	}
}

func TestEachTargetDeletesItsPartInOnePass(t *testing.T) {
	for restricted, passes := range map[bool]int{false: 1, true: 2} {
		s := newSpread(t)
		s.restricted = restricted
		want := counts{calls: passes * s.pages(), listed: passes * spreadKeys, batches: s.pages()}
		s.wantRemoved(t, s.run(t.Context(), job.Report{}))
		if s.counted != want {
			t.Errorf("restricted=%t: got %+v, want %+v", restricted, s.counted, want)
		}
	}
}

func TestDenyOnOneTargetLeavesAllParts(t *testing.T) {
	for _, key := range []string{"k199", "u9"} {
		s := newSpread(t)
		s.restricted = true
		s.denied = key
		r := s.run(t.Context(), job.Report{})
		if r.Stage != job.Hopeless || !ais.IsKind(ErrorOf(r.Error), ais.Denied) || s.left() != spreadKeys+spreadUploads {
			t.Errorf("%s is denied: got %+v with %d left", key, r, s.left())
		}
	}
}

func TestLockedVersionKeepsTheBucket(t *testing.T) {
	s := newSpread(t)
	s.locked = "k100"
	r := s.run(t.Context(), job.Report{})
	if r.Stage != job.Hopeless || !ais.IsKind(ErrorOf(r.Error), ais.Denied) || len(s.buckets.Buckets()) != 1 {
		t.Errorf("got %+v, want it denied and the bucket kept", r)
	}
}

// killAt makes a target die at one of its calls, counted from 1.
func (s *spread) killAt(dying ais.NodeID, call int) {
	calls := 0
	s.called = func(to ais.NodeID) error {
		if to != dying {
			return nil
		}
		calls++
		if calls < call {
			return nil
		}
		s.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: dying, State: cmap.Down}}})
		return ais.Errorf(ais.Unavailable, "connection refused")
	}
}

func TestPagesOfOthersCountWhenATargetDies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSpread(t)
		s.replyTime = map[ais.NodeID]time.Duration{1: 2 * time.Second, 2: time.Millisecond, 3: 2 * time.Second}
		s.killAt(2, 2)
		s.wantRemoved(t, s.run(t.Context(), job.Report{}))
	})
}

func TestPageCountsAlthoughTheMapChangesBehindIt(t *testing.T) {
	for changeAt := 1; changeAt <= newSpread(t).pages(); changeAt++ {
		s := newSpread(t)
		s.deleted = func() {
			if s.counted.batches == changeAt {
				s.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Down}}})
			}
		}
		s.wantRemoved(t, s.run(t.Context(), job.Report{}))
	}
}

// The keys of a dead target move to homes that may have passed them.
func TestTargetDiesAtAnyCall(t *testing.T) {
	for _, denied := range []bool{false, true} {
		for diesAt := 1; diesAt <= 4; diesAt++ {
			s := newSpread(t)
			const dying = ais.NodeID(2)
			if denied {
				own := slices.DeleteFunc(slices.Clone(s.keys), func(key string) bool { return s.homeOf(key) != dying })
				s.restricted = true
				s.denied = own[len(own)-1]
			}
			s.killAt(dying, diesAt)
			r := s.run(t.Context(), job.Report{})
			if !denied {
				s.wantRemoved(t, r)
			} else if r.Stage != job.Hopeless || s.left() != spreadKeys+spreadUploads {
				t.Errorf("died at call %d: got %+v with %d left, want a refusal that deletes nothing", diesAt, r, s.left())
			}
		}
	}
}

func TestAnotherRunnerListsOnlyWhatIsLeft(t *testing.T) {
	for stopAt := 1; stopAt <= spreadKeys/homePage; stopAt += 3 {
		s := newSpread(t)
		ctx, stop := context.WithCancel(t.Context())
		s.called = func(ais.NodeID) error {
			if s.counted.calls == stopAt {
				stop()
			}
			return nil
		}
		first := s.run(ctx, job.Report{})
		stop()
		s.wantRemoved(t, s.run(t.Context(), first))
		if s.counted.listed != spreadKeys {
			t.Errorf("stopped at call %d: listed %d keys, want %d", stopAt, s.counted.listed, spreadKeys)
		}
	}
}
