package node

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auth"
)

// cacheRig is three targets and a proxy in front of another cluster, which they reach through a link that tests can break.
type cacheRig struct {
	nodes  []*running // the last holds no data
	source *running
	link   *httptest.Server
	root   *api.Client
	http   *http.Client
	tests  sync.Map // the name of a source bucket to its *cachedBucket
}

func startCacheRig(t *testing.T) *cacheRig {
	r := &cacheRig{source: start(t, testConfig(t, t.TempDir())), http: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	t.Cleanup(r.source.stop)
	forward := &httputil.ReverseProxy{Transport: r.http.Transport, FlushInterval: -1, ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
		Rewrite: func(p *httputil.ProxyRequest) { p.Out.URL.Scheme, p.Out.URL.Host = "http", r.source.cfg.Listen }}
	r.link = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		name, key, _ := strings.Cut(q.URL.Path[1:], "/")
		if b, ok := r.tests.Load(name); ok {
			var before func()
			if w, before = b.(*cachedBucket).intercept(w, q, key); before != nil {
				before()
			}
		}
		forward.ServeHTTP(w, q)
	}))
	t.Cleanup(r.link.Close)
	for i := range 4 {
		cfg := aside(t, "node")
		if cfg.Mountpaths = cfg.Mountpaths[:1]; i > 0 {
			cfg.Join = []string{r.nodes[0].cfg.Listen}
		}
		if i == 3 {
			cfg.Roles, cfg.Mountpaths = ais.RoleProxy, nil
		}
		r.nodes = append(r.nodes, start(t, cfg))
		t.Cleanup(r.nodes[i].stop)
	}
	r.root = r.clientOf(t, testKey, testSecret)
	for _, n := range []*running{r.source, r.nodes[0]} { // a lease that lapses on a busy machine repeats requests, which the tests count
		_, err := r.clientAt(t, n, testKey, testSecret).ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("20s")})
		mustSucceed(t, err)
	}
	r.source.awaitTakeover()
	cacheEventually(t, "a remote", func() error {
		_, err := r.root.CreateRemote(t.Context(), api.RemoteCreate{Name: "far", URL: r.link.URL, AccessKey: testKey, SecretKey: testSecret, Force: true})
		return err
	})
	r.awaitSettled(t)
	return r
}

func (r *cacheRig) awaitSettled(t *testing.T) {
	cacheEventually(t, "a settled cluster", func() error {
		c, err := r.root.Cluster(t.Context())
		if err == nil && (len(c.Nodes) != 4 || c.Map.Settled != c.Map.Version || slices.ContainsFunc(c.Nodes, func(n api.Node) bool { return n.State != "alive" })) {
			err = fmt.Errorf("the map is %+v", c.Map)
		}
		return err
	})
	for _, n := range r.nodes[:3] {
		n.awaitTakeover()
	}
}

func (r *cacheRig) clientOf(t *testing.T, key, secret string) *api.Client {
	return r.clientAt(t, r.nodes[3], key, secret)
}

func (r *cacheRig) clientAt(t *testing.T, n *running, key, secret string) *api.Client {
	c, err := api.New(api.Options{Endpoint: "http://" + n.cfg.Listen, AccessKey: key, Secret: secret})
	mustSucceed(t, err)
	t.Cleanup(c.Close)
	return c
}

func cacheEventually(t *testing.T, what string, try func() error) {
	t.Helper()
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	for deadline := time.After(2 * time.Minute); ; {
		err := try()
		if err == nil {
			return
		}
		select {
		case <-again.C:
		case <-deadline:
			t.Fatalf("%s: %v", what, err)
		}
	}
}

// cachedBucket is a bucket of the rig whose backend is the prefix p of the source's bucket of the same name.
type cachedBucket struct {
	*cacheRig
	t    *testing.T
	name string

	mu       sync.Mutex
	requests map[string]int // that reached the link, by method and key
	down     bool
	body     func(sent int, p []byte) // is shown the bytes of downloads before they are passed on
	put      func()                   // is called before a PUT is passed on
	remove   func()                   // and before a DELETE
}

func (r *cacheRig) newBucket(t *testing.T, name string, change api.BucketChange) *cachedBucket {
	b := &cachedBucket{cacheRig: r, t: t, name: name, requests: map[string]int{}}
	r.tests.Store(name, b)
	b.want(200, b.send(r.source, "PUT", "/"+name, nil))
	create := api.BucketCreate{Name: name}
	if change.Policy != nil { // a later change would begin new maps, and each ends the unfinished copies of all tests
		create.Policy = *change.Policy
	}
	_, err := r.root.CreateBucket(t.Context(), create)
	mustSucceed(t, err)
	change.Backend = new("far/" + name + "/p/")
	_, err = r.root.ChangeBucket(t.Context(), name, change)
	mustSucceed(t, err)
	return b
}

func (b *cachedBucket) set(change func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change()
}

func (b *cachedBucket) intercept(w http.ResponseWriter, q *http.Request, key string) (_ http.ResponseWriter, before func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	method := q.Method
	if q.Header.Get("Range") != "" {
		method = "RANGE"
	}
	if b.requests[method+" "+strings.TrimPrefix(key, "p/")]++; b.down {
		panic(http.ErrAbortHandler)
	}
	if b.body != nil && method == "GET" {
		return &watchedBody{ResponseWriter: w, show: b.body}, nil
	}
	return w, map[string]func(){"PUT": b.put, "DELETE": b.remove}[method]
}

type watchedBody struct {
	http.ResponseWriter
	show func(sent int, p []byte)
	sent int
}

func (w *watchedBody) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *watchedBody) Write(p []byte) (int, error) {
	w.show(w.sent, p)
	w.sent += len(p)
	return w.ResponseWriter.Write(p)
}

func (b *cachedBucket) wantRequests(what string, want int) {
	b.t.Helper()
	b.set(func() {
		if got := b.requests[what]; got != want {
			b.t.Errorf("the backend got %q %d times, want %d; all: %v", what, got, want, b.requests)
		}
	})
}

type cacheReply struct {
	*http.Response
	body []byte
	err  error // of reading the body
}

// open sends a signed request. headers are pairs of a name and a value.
func (b *cachedBucket) open(n *running, method, path string, body io.Reader, headers ...string) *http.Response {
	b.t.Helper()
	q, err := http.NewRequestWithContext(b.t.Context(), method, "http://"+n.cfg.Listen+path, body)
	mustSucceed(b.t, err)
	for i := 0; i < len(headers); i += 2 {
		q.Header.Set(headers[i], headers[i+1])
	}
	mustSucceed(b.t, auth.NewSigner(auth.Credential{AccessKey: testKey, Secret: testSecret}, "us-east-1").SignHTTP(q, auth.UnsignedPayload, time.Now()))
	reply, err := b.http.Do(q)
	mustSucceed(b.t, err)
	return reply
}

func finishReply(reply *http.Response) cacheReply {
	body, err := io.ReadAll(reply.Body)
	_ = reply.Body.Close() // it was only read
	return cacheReply{reply, body, err}
}

func (b *cachedBucket) send(n *running, method, path string, body []byte, headers ...string) cacheReply {
	b.t.Helper()
	return finishReply(b.open(n, method, path, bytes.NewReader(body), headers...))
}

// s3 asks the node without data about a key.
func (b *cachedBucket) s3(method, key string, body []byte, headers ...string) cacheReply {
	b.t.Helper()
	return b.send(b.nodes[3], method, "/"+b.name+"/"+key, body, headers...)
}

// far asks the source about a key, past the link.
func (b *cachedBucket) far(method, key string, body []byte, headers ...string) cacheReply {
	b.t.Helper()
	return b.send(b.source, method, "/"+b.name+"/p/"+key, body, headers...)
}

func (b *cachedBucket) seed(key string, size int, headers ...string) []byte {
	b.t.Helper()
	content := randomContent(size)
	b.want(200, b.far("PUT", (&url.URL{Path: key}).EscapedPath(), content, headers...))
	return content
}

func randomContent(size int) []byte {
	p := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(rand.N(256)), byte(rand.N(256)), byte(rand.N(256))}).Read(p) // it never fails
	return p
}

func (b *cachedBucket) want(status int, r cacheReply) cacheReply {
	b.t.Helper()
	if r.StatusCode != status || r.err != nil {
		b.t.Fatalf("%s %s: got %d, %v, %.400q; want %d", r.Request.Method, r.Request.URL.RequestURI(), r.StatusCode, r.err, r.body, status)
	}
	return r
}

func (b *cachedBucket) wantBody(want []byte, r cacheReply) cacheReply {
	b.t.Helper()
	if r.StatusCode/100 != 2 || r.err != nil || !bytes.Equal(r.body, want) {
		b.t.Fatalf("%s: got %d, %v and %d bytes %.300q; want %d others", r.Request.URL.RequestURI(), r.StatusCode, r.err, len(r.body), r.body, len(want))
	}
	return r
}

// keys returns the names and then the prefixes of all pages of a listing.
func (b *cachedBucket) keys(q api.ListQuery) string {
	b.t.Helper()
	var names []string
	for {
		page, err := b.root.List(b.t.Context(), b.name, q)
		mustSucceed(b.t, err)
		for _, o := range page.Objects {
			names = append(names, o.Name)
		}
		if names, q.After = append(names, page.Prefixes...), page.Next; page.Next == "" {
			return strings.Join(names, " ")
		}
	}
}

func (b *cachedBucket) awaitCopies(want string) {
	b.t.Helper()
	b.awaitKeys(api.ListQuery{Cached: true}, want)
}

func (b *cachedBucket) awaitKeys(q api.ListQuery, want string) {
	b.t.Helper()
	cacheEventually(b.t, "the copies", func() error {
		if got := b.keys(q); got != want {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

// job runs a job to its end. parameters are pairs of a name and a value.
func (b *cachedBucket) job(kind string, parameters ...string) *api.Xaction {
	b.t.Helper()
	s := api.XactionStart{Kind: kind, Bucket: b.name, Parameters: map[string]string{}}
	for i := 0; i < len(parameters); i += 2 {
		s.Parameters[parameters[i]] = parameters[i+1]
	}
	x, err := b.root.StartXaction(b.t.Context(), s)
	mustSucceed(b.t, err)
	x, err = b.root.WatchXaction(b.t.Context(), x.ID, func(*api.Xaction) {})
	mustSucceed(b.t, err)
	return x
}

func (b *cachedBucket) completes(objects int64, x *api.Xaction) {
	b.t.Helper()
	if x.State != "completed" || x.Objects != objects {
		b.t.Fatalf("%s is %s (%s) with %d objects, want completed with %d", x.Kind, x.State, x.Error, x.Objects, objects)
	}
}

func (b *cachedBucket) change(c api.BucketChange) error {
	_, err := b.root.ChangeBucket(b.t.Context(), b.name, c)
	return err
}

func wantRefusal(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func base64Of(p []byte) string { return base64.StdEncoding.EncodeToString(p) }

func contentMD5(p []byte) string {
	sum := md5.Sum(p)
	return base64Of(sum[:])
}
