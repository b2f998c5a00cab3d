package replicate

import (
	"bytes"
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// site is a replicated bucket with at most one object, and a destination with at most one copy.
type site struct {
	job.Objects
	t     *testing.T
	state *control.Memory
	run   *run

	object  *reader
	openErr error

	mu     sync.Mutex
	header http.Header // of the copy; nil if there is none
	body   []byte
	fault  func(body []byte) []byte // changes an upload; nil from it breaks the connection

	tagging       string // the Tag elements of the copy
	afterHead     func() // is called once, under mu
	lacksIfStatus int    // the answer to every condition; 0 if they work
}

func (s *site) View() *control.View      { return s.state.View() }
func (s *site) Changed() <-chan struct{} { return nil }

func (s *site) Open(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
	if s.object == nil {
		return nil, s.openErr
	}
	return s.object, nil
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if after := s.afterHead; after != nil && r.Method == http.MethodHead {
		s.afterHead = nil
		defer after()
	}
	body, err := io.ReadAll(r.Body)
	switch query := r.URL.Query(); {
	case err != nil:
		w.WriteHeader(http.StatusBadRequest)
	case query.Has("list-type"):
		_, _ = io.WriteString(w, "<ListBucketResult/>")
	case strings.HasSuffix(r.URL.Path, "/invalid"):
		w.WriteHeader(http.StatusBadRequest)
	case query.Has("uploads"):
		_, _ = io.WriteString(w, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>")
	case query.Has("uploadId"): // under any key
	case query.Has("tagging") && r.Method == http.MethodGet:
		_, _ = io.WriteString(w, "<Tagging><TagSet>"+s.tagging+"</TagSet></Tagging>")
	case query.Has("tagging"):
		s.tagging = ""
	case s.refusal(r.Header) != 0:
		w.WriteHeader(s.refusal(r.Header))
	case r.Method == http.MethodDelete:
		s.header, s.body = nil, nil
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPut:
		if s.fault != nil {
			if body = s.fault(body); body == nil {
				panic(http.ErrAbortHandler)
			}
		}
		s.header, s.body = r.Header, body
		w.Header().Set("ETag", fmt.Sprintf("%x", md5.Sum(body)))
	case s.header == nil:
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, "<Error><Code>NoSuchKey</Code></Error>")
	default:
		for name, values := range s.header {
			if strings.HasPrefix(name, metaPrefix) || name == "Cache-Control" || name == encryptionHeader || name == "Content-Type" {
				w.Header()[name] = values
			}
		}
		w.Header().Set("ETag", fmt.Sprintf("%x", md5.Sum(s.body)))
		w.Header().Set("Last-Modified", "Mon, 02 Mar 2026 09:00:00 GMT")
		_, _ = w.Write(s.body)
	}
}

// refusal returns the status for a condition that fails, or 0.
func (s *site) refusal(h http.Header) int {
	match, absent := h.Get("If-Match"), h.Get("If-None-Match") == "*"
	switch {
	case match == "" && !absent:
		return 0
	case absent && s.header != nil, match != "" && match != fmt.Sprintf(`"%x"`, md5.Sum(s.body)):
		return http.StatusPreconditionFailed
	}
	return s.lacksIfStatus
}

func newSite(t *testing.T) *site {
	s := &site{t: t, state: control.NewMemory(control.NewView()), openErr: ais.NounErrorf(ais.NotFound, ais.NounObject, "none")}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	client, err := remote.NewClient(sockets.OS(), &control.Remote{Name: "second", URL: server.URL}, remote.Keys{Access: "key", Secret: "secret"}, 1)
	if err != nil {
		t.Fatal(err)
	}
	s.propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
	s.propose(control.NodeJoin{Node: cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleProxy | ais.RoleTarget, Weight: 100, Epoch: 1, Versions: cmap.Versions{Command: control.Level}}})
	s.propose(control.ClusterLevel{Level: control.Level})
	b := s.propose(control.BucketCreate{Bucket: ais.Bucket{Name: "bucket", Policy: "copies=1"}}).Bucket
	bound := b.WithReplication("second/copy")
	feed.Restart(&bound, time.Now())
	b = s.propose(control.BucketUpdate{Bucket: bound}).Bucket
	x := s.propose(control.XactionCreate{Xaction: control.Xaction{ID: "job", Kind: Name, Scope: control.XactionScope{Bucket: b.ID}}}).Xaction
	env := &job.Env{State: s, Objects: s,
		Propose: func(ctx context.Context, c control.Command) error {
			_, _, err := s.state.Propose(ctx, c)
			return err
		}}
	s.run = &run{progress: &progress{DeletesAfter: feed.PositionOf(stamp(10), 0)}, env: env, task: job.NewRun(x).Task, bucket: b, bound: b.Revision,
		to: remote.Location{Remote: "second", Bucket: "copy"}}
	s.run.Remote = func(context.Context, string) (*remote.Client, error) { return client, nil }
	return s
}

func (s *site) propose(c control.Command) control.Result {
	s.t.Helper()
	_, result, err := s.state.Propose(s.t.Context(), c)
	if err != nil {
		s.t.Fatal(err)
	}
	return result
}

// apply reports one change of the key, and returns what the destination has then.
func (s *site) apply(kind ais.ChangeKind, at byte) string {
	s.t.Helper()
	return s.applyTo("key", kind, at)
}

func (s *site) applyTo(name string, kind ais.ChangeKind, at byte) string {
	s.t.Helper()
	if err := s.run.apply(s.t.Context(), []ais.Change{{Name: name, Kind: kind, Stamp: stamp(at)}}, rewind{}, false); err != nil {
		s.t.Fatal(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.body)
}

func (s *site) inject(fault func([]byte) []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = fault
}

func stamp(counter byte) (s ais.Stamp) {
	s[len(s)-1] = counter
	return s
}

type reader struct {
	ais.ObjectReader
	object ais.Object
	data   []byte
	err    error
}

func version(data string, created byte) *reader {
	return &reader{data: []byte(data), object: ais.Object{Name: "key", Size: int64(len(data)), Created: stamp(created),
		Attributes: ais.Attributes{ETag: ais.ETag{Sum: md5.Sum([]byte(data))}}}}
}

func (r *reader) Object() *ais.Object { return &r.object }
func (r *reader) Close() error        { return nil }

func (r *reader) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	if r.err != nil {
		return r.err
	}
	_, err := w.Write(r.data[offset : offset+size])
	return err
}

func TestOnlyADeletionRemovesOrRevertsACopy(t *testing.T) {
	damaged := version("later", 30)
	damaged.err = ais.Errorf(ais.Corrupt, "damaged")
	stub := func(data string, created byte) *reader {
		r := version(data, created)
		r.object.Attributes.Archive, r.object.Attributes.StorageClass = &ais.Archive{State: ais.ArchiveReleased}, "GLACIER"
		r.err = r.object.CheckContent()
		return r
	}
	for name, c := range map[string]struct {
		object          *reader
		openErr         error
		kind            ais.ChangeKind
		at, after       byte
		want            string
		failed, skipped int
	}{
		"a deletion":                      {kind: ais.ChangeRemoved, at: 30},
		"a delete marker":                 {kind: ais.ChangeMarker, at: 30, openErr: ais.NounErrorf(ais.NotFound, ais.NounMarker, "marker")},
		"an object that has vanished":     {kind: ais.ChangeWritten, at: 30, want: "copied"},
		"a tombstone older than the copy": {kind: ais.ChangeRemoved, at: 15, want: "copied", skipped: 1},
		"a tombstone from before a loss":  {kind: ais.ChangeRemoved, at: 30, after: 40, want: "copied"},
		"a key that is unavailable":       {kind: ais.ChangeRemoved, at: 30, openErr: ais.Errorf(ais.Unavailable, "away"), want: "copied", failed: 1},
		"a bucket that is not found":      {kind: ais.ChangeRemoved, at: 30, openErr: ais.NounErrorf(ais.NotFound, ais.NounBucket, "gone"), want: "copied", failed: 1},
		"an object that is damaged":       {kind: ais.ChangeWritten, at: 30, object: damaged, want: "copied", failed: 1},
		"a stub of what was copied":       {kind: ais.ChangeWritten, at: 30, object: stub("copied", 20), want: "copied"},
		"a stub of another version":       {kind: ais.ChangeWritten, at: 30, object: stub("later", 25), want: "copied", skipped: 1},
		"an older version after a loss":   {kind: ais.ChangeWritten, at: 30, object: version("older", 15), want: "copied", skipped: 1},
		"an older version after a delete": {kind: ais.ChangeRemoved, at: 30, object: version("older", 15), want: "older"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			if s.object = version("copied", 20); s.apply(ais.ChangeWritten, 20) != "copied" {
				t.Fatalf("the object was not copied: %s", s.run.progress)
			}
			if s.object = c.object; c.openErr != nil {
				s.openErr = c.openErr
			}
			if c.after != 0 {
				s.run.DeletesAfter = feed.PositionOf(stamp(c.after), 0)
			}
			if got := s.apply(c.kind, c.at); got != c.want || len(s.run.Failed) != c.failed || len(s.run.Skipped) != c.skipped {
				t.Errorf("the copy is %q, want %q; progress %s", got, c.want, s.run.progress)
			}
		})
	}
}

// The site's destination takes all keys for the same one.
func TestAKeyNeverReachesTheCopyOfAnother(t *testing.T) {
	for name, occupied := range map[string]bool{"/key": false, "a//key": false, "./key": false, "a/../key": false, "key__XLDIR__": false,
		"invalid": false, "key/": true, "KEY": true} {
		s, want := newSite(t), ""
		if occupied {
			s.object = version("copied", 20)
			want = s.apply(ais.ChangeWritten, 20)
		}
		s.object = version("other", 30)
		s.object.object.Name = name
		if got := s.applyTo(name, ais.ChangeWritten, 30); got != want || len(s.run.Failed) != 1 {
			t.Errorf("writing %q: the copy is %q, want %q and a failure; progress %s", name, got, want, s.run.progress)
		}
		s.object = version("copied", 20)
		s.apply(ais.ChangeWritten, 20)
		s.object = nil
		if got := s.applyTo(name, ais.ChangeRemoved, 40); got != "copied" || len(s.run.Failed) != 0 {
			t.Errorf("deleting %q: the copy is %q, want it kept and no failure; progress %s", name, got, s.run.progress)
		}
	}
}

func TestACopyHasTheHeadersThatS3Returns(t *testing.T) {
	long := strings.Repeat("ü", 900)
	for value, want := range map[string]string{"plain": "plain", "ü": "=?UTF-8?q?=C3=BC?=", long: long} {
		o := describe(&ais.Bucket{}, &ais.Object{Attributes: ais.Attributes{User: []ais.Pair{{Name: "note", Value: value}}}})
		if h := o.request(ais.ETag{}); h.Get(metaPrefix+"Note") != want || h.Get("Content-Type") != "binary/octet-stream" {
			t.Errorf("%.20q: got %v", value, h)
		}
	}
}

// staleState is a node that has not heard of later commands.
type staleState struct {
	job.State
	view *control.View
}

func (s staleState) View() *control.View { return s.view }

func TestAStaleRunnerDeletesNothing(t *testing.T) {
	for name, change := range map[string]func(*site){
		"turned off": func(s *site) { s.propose(control.BucketUpdate{Bucket: s.run.bucket.WithReplication("")}) },
		"set again": func(s *site) {
			off := s.propose(control.BucketUpdate{Bucket: s.run.bucket.WithReplication("")}).Bucket
			s.propose(control.BucketUpdate{Bucket: off.WithReplication("second/copy")})
		},
		"another runner": func(s *site) {
			s.propose(control.XactionUpdate{ID: "job", Revision: s.run.task.Job.Revision, State: control.XactionAssigned, Node: 7})
		},
	} {
		s := newSite(t)
		s.object = version("copied", 20)
		s.apply(ais.ChangeWritten, 20)
		s.object, s.run.Cursor, s.run.env.State = nil, "later", staleState{view: s.View()}
		change(s)
		err := s.run.apply(t.Context(), []ais.Change{{Name: "key", Kind: ais.ChangeRemoved, Stamp: stamp(30)}}, rewind{}, false)
		if !ais.IsKind(err, ais.Precondition) || s.apply(ais.ChangeWritten, 31) != "copied" {
			t.Errorf("%s: got %v, want a refusal and the copy kept", name, err)
		}
	}
}

func TestAStoreThatIgnoresContentMD5IsFoundOut(t *testing.T) {
	s := newSite(t)
	s.object = version("copied", 20)
	s.inject(bytes.ToUpper)
	if s.apply(ais.ChangeWritten, 20); len(s.run.Failed) != 1 {
		t.Fatalf("got %s, want a failure", s.run.progress)
	}
	s.inject(nil)
	if got := s.apply(ais.ChangeWritten, 20); got != "copied" || len(s.run.Failed) != 0 || len(s.run.Late) != 0 {
		t.Errorf("the retry left %q and %s", got, s.run.progress)
	}
}

func TestAnUnansweredWriteIsCheckedLater(t *testing.T) {
	s := newSite(t)
	s.object, s.run.Cursor = version("copied", 20), "before"
	s.inject(func([]byte) []byte { return nil })
	s.apply(ais.ChangeWritten, 20)
	p := s.run.progress
	if p.startReplay(now()); len(p.Late) != 1 || p.Replay != nil {
		t.Fatalf("got %s, want a replay for later", p)
	}
	first := p.Late[0].At
	for i := range int64(5) {
		p.Cursor = fmt.Sprint("after", i)
		p.doubt(first + i)
	}
	if p.startReplay(first); p.Replay == nil || p.Replay.Cursor != "before" || len(p.Late) != 1 || p.Late[0].Cursor != "after0" {
		t.Errorf("got %s, want the first replay on time, and one for all later doubts", p)
	}
}

func TestTheLargestProgressFitsTheControlState(t *testing.T) {
	s, worst := newSite(t), strings.Repeat("<", 1020) // JSON takes six bytes for each
	for i := range 100 {
		s.run.note(s.run.bucket, item{Name: fmt.Sprint(worst, "f", i), Deleted: stamp(1)}, strings.Repeat("f", 200), errors.New(worst), now())
		s.run.note(s.run.bucket, item{Name: fmt.Sprint(worst, "s", i), Deleted: stamp(1)}, strings.Repeat("f", 200), skip(worst), now())
	}
	if err := s.run.commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	snapshot, err := control.EncodeSnapshot(s.View())
	if err != nil {
		t.Fatal(err)
	}
	v, err := control.DecodeSnapshot(snapshot)
	if err != nil {
		t.Fatal(err)
	}
	if got := progressOf(v.Replications()[s.run.bucket.ID]); len(got.Failed) != failedMax || !got.SkippedMore || got.deletion(worst+"f0") != stamp(1) {
		t.Errorf("after a snapshot: %d failed keys, more skipped: %t", len(got.Failed), got.SkippedMore)
	}
}

type fixedFeed struct{ changes []ais.Change }

func (f *fixedFeed) Changes(context.Context, ais.BucketID, string, int) (*ais.ChangePage, error) {
	return &ais.ChangePage{Changes: f.changes}, nil
}

func TestAnIdleBucketCausesNoCommand(t *testing.T) {
	s, changes := newSite(t), &fixedFeed{}
	s.run.Feed, s.run.CursorTime = changes, now()
	if err := s.run.commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, want := range []int{0, 1} {
		before := s.View().Index()
		for range 3 {
			if err := s.run.watch(t.Context(), s.run.env, s.run.bucket.ID); err != nil {
				t.Fatal(err)
			}
		}
		if got, found := int(s.View().Index()-before), due(s.View(), time.Now()); got != want || len(found) != want {
			t.Errorf("with %d changes: got %d commands and the candidates %v", want, got, found)
		}
		changes.changes = []ais.Change{{Name: "key"}}
	}
}
