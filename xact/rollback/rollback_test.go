package rollback

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// store is a versioned bucket. A value is "CONTENT" or "CONTENT TYPE", and "-" is a delete marker. Each write takes 1 s.
type store struct {
	job.Objects
	mu       sync.Mutex
	versions map[string][]*ais.Object // newest first
	contents map[ais.VersionID]string
	cut      ais.Cut
	clock    int64
	pageSize int
	denied   string
	before   func(key string) error // runs before a write of the job
}

func (s *store) add(key string, a ais.Attributes, content string) *ais.Object {
	s.clock++
	stamp := s.cut.Lift(ais.MakeStamp(1, 1, 1, uint64(s.clock)))
	o := &ais.Object{Name: key, Version: ais.VersionID(stamp), Size: int64(len(content)), ModifiedUnix: s.clock * 1000, DeleteMarker: content == "-", Attributes: a}
	s.contents[o.Version] = content
	s.versions[key] = slices.Insert(s.versions[key], 0, o)
	return o
}

func (s *store) write(pairs ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for pair := range slices.Chunk(pairs, 2) {
		content, kind, _ := strings.Cut(pair[1], " ")
		a := ais.Attributes{ContentType: kind}
		copy(a.ETag.Sum[:], content)
		s.add(pair[0], a, content)
	}
}

func (s *store) String() string {
	var all []string
	for _, key := range slices.Sorted(maps.Keys(s.versions)) {
		if o := s.versions[key][0]; !o.DeleteMarker {
			all = append(all, key+"="+s.contents[o.Version]+o.Attributes.ContentType)
		}
	}
	return strings.Join(all, " ")
}

func (s *store) List(_ context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	page := &ais.ListPage{}
	for _, key := range slices.Sorted(maps.Keys(s.versions)) {
		for _, o := range s.versions[key] {
			within := key == r.After && r.AfterVersion != nil && ais.Stamp(o.Version).Less(ais.Stamp(*r.AfterVersion))
			if !strings.HasPrefix(key, r.Prefix) || key <= r.After && !within {
				continue
			}
			if len(page.Entries) == s.pageSize {
				page.Truncated = true
				return page, nil
			}
			page.Entries = append(page.Entries, ais.ListEntry{Name: key, Version: o.Version, Size: o.Size, ModifiedUnix: o.ModifiedUnix,
				DeleteMarker: o.DeleteMarker, ETag: o.Attributes.ETag})
			page.Next, page.NextVersion = key, o.Version
		}
	}
	return page, nil
}

type opened struct {
	ais.ObjectReader
	object  *ais.Object
	content string
}

func (o opened) Object() *ais.Object { return o.object }
func (o opened) Inline() []byte      { return []byte(o.content) }
func (o opened) Close() error        { return nil }

func (s *store) Open(_ context.Context, _ *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.versions[key], func(o *ais.Object) bool { return o.Version == *v })
	return opened{object: s.versions[key][i], content: s.contents[*v]}, nil
}

func (s *store) change(key string, c ais.Condition, a ais.Attributes, content string) (*ais.Object, error) {
	if err := s.before(key); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.IfNewest != nil && c.IfNewest.Version != s.versions[key][0].Version {
		return nil, ais.NounErrorf(ais.Precondition, ais.NounNewest, "another version")
	}
	return s.add(key, a, content), nil
}

func (s *store) Put(_ context.Context, r *ais.PutRequest) (*ais.Object, error) {
	content, _ := io.ReadAll(r.Body)
	a, _ := r.Seal()
	return s.change(r.Name, r.Condition, a, string(content))
}

func (s *store) Delete(_ context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	_, err := s.change(r.Name, r.Condition, ais.Attributes{}, "-")
	return ais.DeleteResult{}, err
}

func (s *store) AllowRestore(ctx context.Context, started map[string]string, b *ais.Bucket, o *ais.Object, _ *ais.Attributes) error {
	return s.AllowDelete(ctx, started, b, o.Name)
}

func (s *store) AllowDelete(_ context.Context, _ map[string]string, _ *ais.Bucket, key string) error {
	if key == s.denied {
		return ais.Errorf(ais.Denied, "denied")
	}
	return nil
}

const (
	past    = "again=a deleted=a retyped=atext same=a written=a"
	present = "again=a created=b retyped=abinary revived=b same=a written=c"
)

// rig has a bucket that went from past to present, and the job that returns it.
type rig struct {
	*jobtest.Rig
	*store
	request *Request
	job     control.Xaction
}

func newRig(t *testing.T, pageSize int) *rig {
	s := &store{versions: map[string][]*ais.Object{}, contents: map[ais.VersionID]string{}, pageSize: pageSize,
		cut: ais.Cut{Generation: 1, Map: 1, Number: 1}, clock: time.Now().Unix() - 1000, before: func(string) error { return nil }}
	r := &rig{Rig: jobtest.New(t, 1), store: s}
	r.Env.Objects = s
	b := r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "data", Versioning: ais.VersioningEnabled}}).Bucket
	s.write("again", "a", "deleted", "a", "retyped", "a text", "same", "a", "written", "z", "written", "a", "revived", "a", "revived", "-")
	r.request = &Request{Bucket: b, Time: time.Unix(s.clock, 0)}
	s.write("again", "b", "again", "a", "deleted", "-", "retyped", "a binary", "written", "b", "written", "c", "revived", "b", "created", "b", "brief", "b", "brief", "-")
	s.cut.Number++
	r.job = jobtest.On(b.ID, parameterBegan, s.cut.Version().String())
	maps.Copy(r.job.Parameters, r.request.parameters())
	return r
}

func (r *rig) run(at string) job.Report {
	return r.Run(New(Needs{Store: r.store, Starter: r.store}), r.job, at)
}

func (r *rig) preview(t *testing.T) (lines []string) {
	s := Service{State: r.Nodes[0].State, Objects: r.store, Starter: r.store}
	for after := ""; ; {
		page, err := s.Preview(t.Context(), r.request, after, r.pageSize)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range page.Changes {
			lines = append(lines, fmt.Sprintf("%s:%t:%v", c.Key, c.Version != nil, c.Skipped))
		}
		if after = page.Next; after == "" {
			return lines
		}
	}
}

func TestJobDoesWhatItsPreviewSaysAndOnlyOnce(t *testing.T) {
	for size := 1; size < 20; size += 3 {
		r := newRig(t, size)
		want := "[created:false:<nil> deleted:true:<nil> retyped:true:<nil> revived:false:<nil> written:true:<nil>]"
		if got := fmt.Sprint(r.preview(t)); got != want || r.String() != present {
			t.Errorf("pages of %d: previewed %s, want %s; the bucket has %s", size, got, want, r)
		}
		for _, changes := range []int64{5, 0} {
			if got := r.run(""); got.Stage != job.Done || got.Progress.Objects != changes || r.String() != past {
				t.Errorf("pages of %d: %+v left %s, want %d changes and %s", size, got, r, changes, past)
			}
		}
		if got := r.preview(t); len(got) > 0 {
			t.Errorf("pages of %d: %v still differ", size, got)
		}
	}
}

func TestLaterWritesStay(t *testing.T) {
	r := newRig(t, 100)
	r.clock -= 500 // whatever their time says
	r.write("written", "later", "created", "later", "same", "later", "new", "later")
	r.before = func(key string) error {
		if key == "deleted" || key == "revived" {
			r.write(key, "racing")
		}
		return nil
	}
	got := r.run("")
	want := "again=a created=later deleted=racing new=later retyped=atext revived=racing same=later written=later"
	if r.String() != want || got.Left != 4 || !strings.Contains(got.Error, `"created": it was changed after the rollback began`) {
		t.Errorf("%+v left %s, want four skipped keys and %s", got, r, want)
	}
}

func TestDeniedAndArchivedKeysAreSkipped(t *testing.T) {
	r := newRig(t, 100)
	r.denied = "created"
	r.versions["deleted"][1].Attributes.Archive = &ais.Archive{State: ais.ArchiveReleased}
	if got := r.run(""); got.Stage != job.Hopeless || got.Left != 2 || got.Progress.Objects != 3 {
		t.Errorf("got %+v, want two skipped keys and three changes", got)
	}
	want := `[created:false:denied deleted:true:"deleted" is archived: restore it first]`
	if got := fmt.Sprint(r.preview(t)); got != want {
		t.Errorf("previewed %s, want %s", got, want)
	}
}

func TestFailedRunIsResumed(t *testing.T) {
	r := newRig(t, 2)
	r.before = func(key string) error {
		if key == "revived" {
			return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "full")
		}
		return nil
	}
	first := r.run("")
	r.before = func(string) error { return nil }
	second := r.run(first.At)
	if first.Stage != job.Broken || first.At != "retyped" || second.Stage != job.Done || r.String() != past {
		t.Errorf("%+v and %+v left %s, want %s", first, second, r, past)
	}
}

func TestPrefixLimitsTheJob(t *testing.T) {
	r := newRig(t, 100)
	r.job.Parameters[job.ParameterPrefix] = "re"
	r.run("")
	if want := "again=a created=b retyped=atext same=a written=c"; r.String() != want {
		t.Errorf("got %s, want %s", r, want)
	}
}

func TestRunningRollbackKeepsVersioningAndExcludesAnother(t *testing.T) {
	r := newRig(t, 100)
	r.Apply(control.XactionCreate{Xaction: control.Xaction{ID: "first", Kind: Name, Scope: r.job.Scope}})
	if got := r.run(""); !strings.Contains(got.Error, "first is already rolling back") || r.String() != present {
		t.Errorf("%+v left %s", got, r)
	}
	suspended := *r.request.Bucket
	suspended.Versioning = ais.VersioningSuspended
	if _, _, err := r.Nodes[0].Propose(t.Context(), control.BucketUpdate{Bucket: suspended}); ais.NounOf(err) != ais.NounRetained {
		t.Errorf("suspending versioning: got %v, want a refusal", err)
	}
}

func TestFirstPhaseOnlyRestores(t *testing.T) {
	r := newRig(t, 2)
	r.job.Parameters[job.ParameterPhased] = "true"
	r.write("written", "later")
	want := "again=a created=b deleted=a retyped=atext revived=b same=a written=later"
	if got := r.run(""); got.Stage != job.Done || r.String() != want {
		t.Errorf("%+v left %s, want success and %s", got, r, want)
	}

	r = newRig(t, 2)
	r.job.Parameters[job.ParameterPhased] = "true"
	r.denied = "written"
	if got := r.run(""); got.Stage != job.Hopeless || !strings.Contains(r.String(), "created=b") {
		t.Errorf("%+v left %s, want a failure and no delete", got, r)
	}
}

// The bytes are what a quota does not count.
func TestRunThatRepeatsALostOneReportsItsBytes(t *testing.T) {
	r := newRig(t, 2)
	r.job.Parameters[job.ParameterPhased] = "true"
	lost := r.run("")
	if got := r.run(""); lost.Progress.Bytes != 3 || got.Progress.Bytes != 3 {
		t.Errorf("got %+v and then %+v, want 3 bytes in each", lost.Progress, got.Progress)
	}
}

func TestRestoringDeletedKeysChangesNoOthers(t *testing.T) {
	r := newRig(t, 3)
	r.request = &Request{Bucket: r.request.Bucket, Deleted: true}
	r.job = jobtest.On(r.request.Bucket.ID, parameterBegan, r.cut.Version().String())
	maps.Copy(r.job.Parameters, r.request.parameters())
	want := "again=a brief=b created=b deleted=a retyped=abinary revived=b same=a written=c"
	for _, changes := range []int64{2, 0} {
		if got := r.run(""); got.Progress.Objects != changes || r.String() != want {
			t.Errorf("%+v left %s, want %d changes and %s", got, r, changes, want)
		}
	}
}
