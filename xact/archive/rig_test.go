package archive

import (
	"cmp"
	"context"
	"crypto/md5"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	steps "github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

func quickRests() *rests {
	r := newRests()
	r.tick = time.Millisecond
	return r
}

// rig is a target with the buckets "first" and "second". Each has its archive on a remote of the same name. Objects are
// named BUCKET/KEY, which is also their content.
type rig struct {
	*jobtest.Rig
	job.Objects
	t     *testing.T
	needs Needs

	mu      sync.Mutex
	changed *sync.Cond
	objects map[string]ais.Object
	copies  map[string]string           // by the path of their URL
	faults  map[string]http.HandlerFunc // by a part of that path
	local   map[string]error            // of reading an object
	reads   int                         // downloads
}

func newRig(t *testing.T) *rig {
	r := &rig{Rig: jobtest.New(t, 1), t: t, objects: map[string]ais.Object{}, copies: map[string]string{},
		faults: map[string]http.HandlerFunc{}, local: map[string]error{}}
	r.changed = sync.NewCond(&r.mu)
	server, clients := httptest.NewServer(r), map[string]*remote.Client{}
	t.Cleanup(server.Close)
	for _, name := range []string{"first", "second"} {
		r.CreateBucket(name, map[string]string{ais.PropertyArchive: name + "/" + name + "/d",
			ais.PropertyArchiveIntact: fmt.Sprint(uint64(r.Env.State.View().Map().Generation()))})
		client, err := remote.NewClient(sockets.OS(), &control.Remote{Name: name, URL: server.URL}, remote.Keys{Access: "key", Secret: "secret"}, 1)
		if err != nil {
			t.Fatal(err)
		}
		clients[name] = client
	}
	r.Env.Home, r.Env.Objects = home{rig: r}, r
	r.needs = Needs{Store: r, Index: r, Tokens: NewTokens(), Remote: func(_ context.Context, name string) (*remote.Client, error) { return clients[name], nil }}
	return r
}

func (r *rig) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do()
	r.changed.Broadcast()
}

func (r *rig) bucket(name string) *ais.Bucket {
	all := r.Env.State.View().Buckets()
	return all[slices.IndexFunc(all, func(b *ais.Bucket) bool { return b.Name == name })]
}

// add makes an object, with a copy unless it is pending. It returns a part of the path of all its copies.
func (r *rig) add(name string, state ais.ArchiveState) string {
	bucket, key, _ := strings.Cut(name, "/")
	o, a := ais.Object{Name: key, Size: int64(len(name))}, &ais.Archive{State: state, Class: steps.Glacier}
	c := copyOf(&o, rand.Text())
	path := (&store{at: remote.Location{Prefix: "/" + bucket + "/d"}}).path(c)
	r.locked(func() {
		if state != ais.ArchivePending {
			a.Store, a.Locator, a.SHA256, r.copies[path] = r.bucket(bucket).Archive(), c.locator, sha256.Sum256([]byte(name)), name
		}
		o.Attributes.Archive = a
		r.objects[name] = o
	})
	_, part, _ := strings.Cut(path, c.locator)
	return part
}

// spoil replaces the copy of an object, or deletes it if content is empty.
func (r *rig) spoil(name, content string) {
	locator := r.state(name).Locator
	r.locked(func() {
		for path := range r.copies {
			if strings.Contains(path, locator) {
				r.copies[path] = content
			}
		}
	})
}

func (r *rig) fault(part string, h http.HandlerFunc) { r.locked(func() { r.faults[part] = h }) }

func refuse(status int, code string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, "<Error><Code>"+code+"</Code></Error>")
	}
}

// freeze makes requests hang. It returns a channel that gets a value when one has arrived.
func (r *rig) freeze(part string) <-chan struct{} {
	arrived := make(chan struct{}, 100)
	r.fault(part, func(_ http.ResponseWriter, q *http.Request) {
		arrived <- struct{}{}
		<-q.Context().Done()
	})
	return arrived
}

func (r *rig) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	body, _ := io.ReadAll(q.Body)
	r.mu.Lock()
	for part, fault := range r.faults {
		if fault != nil && strings.Contains(q.URL.Path, part) {
			r.mu.Unlock()
			fault(w, q)
			return
		}
	}
	defer r.mu.Unlock()
	defer r.changed.Broadcast()
	switch path := q.URL.Path; {
	case q.URL.Query().Has("uploads"):
		_, _ = io.WriteString(w, "<ListMultipartUploadsResult/>")
	case q.URL.Query().Has("list-type"):
		var entries strings.Builder
		for _, stored := range slices.Sorted(maps.Keys(r.copies)) {
			if key, inside := strings.CutPrefix(stored, path); inside {
				entries.WriteString("<Contents><Key>" + key + "</Key></Contents>")
			}
		}
		_, _ = io.WriteString(w, "<ListBucketResult>"+entries.String()+"</ListBucketResult>")
	case q.Method == http.MethodPut:
		r.copies[path] = string(body)
		w.Header().Set("ETag", fmt.Sprintf("%x", md5.Sum(body)))
	case q.Method == http.MethodDelete:
		delete(r.copies, path)
	case r.copies[path] == "":
		refuse(http.StatusNotFound, "NoSuchKey")(w, q)
	default:
		if q.Method == http.MethodGet {
			r.reads++
		}
		http.ServeContent(w, q, "", time.Unix(1e9, 0), strings.NewReader(r.copies[path]))
	}
}

func (r *rig) state(name string) (a ais.Archive) {
	r.locked(func() { a = *cmp.Or(r.objects[name].Attributes.Archive, &a) })
	return a
}

func (r *rig) want(state ais.ArchiveState, names ...string) {
	r.t.Helper()
	for _, name := range names {
		if a := r.state(name); a.State != state {
			r.t.Errorf("%s: got the state %s (%s), want %s", name, a.State, a.Error, state)
		}
	}
}

// await waits for a condition, which it tests under the lock.
func (r *rig) await(what string, done func() bool) {
	r.t.Helper()
	late := false
	defer time.AfterFunc(time.Minute, func() { r.locked(func() { late = true }) }).Stop()
	r.locked(func() {
		for !done() && !late {
			r.changed.Wait()
		}
		if !done() {
			r.t.Fatalf("gave up waiting until %s", what)
		}
	})
}

func (r *rig) awaitState(name string, state ais.ArchiveState) {
	r.t.Helper()
	r.await(name+" is "+state.String(), func() bool { return r.objects[name].Attributes.Archive.State == state })
}

// start runs a job until it or the test ends.
func (r *rig) start(k job.Kind, x control.Xaction) <-chan job.Report {
	ended := make(chan job.Report, 1)
	var running sync.WaitGroup
	r.t.Cleanup(running.Wait)
	running.Go(func() { ended <- r.Run(k, x, "") })
	return ended
}

func (r *rig) entries(q *ais.ListRequest) (entries []ais.ListEntry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.objects)) {
		o := r.objects[name]
		if name == q.Bucket.Name+"/"+o.Name && o.Name > q.After &&
			(reflect.DeepEqual(q.Tags, ais.ArchiveFilter(0)) || reflect.DeepEqual(q.Tags, ais.ArchiveFilter(o.Attributes.Archive.State))) {
			entries = append(entries, ais.ListEntry{Name: o.Name})
		}
	}
	return entries
}

func (r *rig) HoldsArchived(b *ais.Bucket, state ais.ArchiveState) bool {
	return len(r.entries(&ais.ListRequest{Bucket: b, Tags: ais.ArchiveFilter(state)})) > 0
}

func (r *rig) List(_ context.Context, q *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{Entries: r.entries(q)}, nil
}

type home struct {
	job.Home
	rig *rig
}

func (h home) List(ctx context.Context, _ ais.MapVersion, q *ais.ListRequest) (*ais.ListPage, error) {
	return h.rig.List(ctx, q)
}

func (r *rig) Stat(_ context.Context, b *ais.Bucket, key string, _ *ais.VersionID) (*ais.Object, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if o, ok := r.objects[b.Name+"/"+key]; ok {
		return &o, nil
	}
	return nil, ais.NounErrorf(ais.NotFound, ais.NounObject, "no such object")
}

func (r *rig) Amend(_ context.Context, q *ais.AmendRequest) (_ *ais.Object, err error) {
	name := q.Bucket.Name + "/" + q.Name
	if q.Content != nil {
		if content, err := io.ReadAll(q.Content); err != nil {
			return nil, err
		} else if string(content) != name {
			return nil, ais.NounErrorf(ais.Invalid, ais.NounPayload, "another hash")
		}
	}
	r.locked(func() {
		o, ok := r.objects[name]
		if !ok {
			err = ais.NounErrorf(ais.NotFound, ais.NounObject, "no such object")
		} else if o.Attributes, err = q.Change(&o); err == nil {
			r.objects[name] = o
		}
	})
	return nil, err
}

func (r *rig) Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	o, err := r.Stat(ctx, b, key, v)
	name := b.Name + "/" + key
	r.locked(func() { err = cmp.Or(err, r.local[name]) })
	return reader{object: o, content: name}, err
}

type reader struct {
	ais.ObjectReader
	object  *ais.Object
	content string
}

func (r reader) Object() *ais.Object { return r.object }
func (reader) Close() error          { return nil }

func (r reader) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	_, err := io.WriteString(w, r.content[offset:offset+size])
	return err
}

func automatic(parameters ...string) control.Xaction {
	x := jobtest.On(0, append(parameters, job.ParameterAutomatic, "true")...)
	x.Created = time.Now().UnixMilli()
	return x
}
