package node

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/test/testport"
)

const (
	testKey    = "AKTEST"
	testSecret = "test-secret-of-some-length"
)

// freePort gives an address on which nothing listens, nor will before t ends.
func freePort(t testing.TB) string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(testport.Take(t, 1)))
}

// testConfig is a node in dir with two mountpaths and the test's root key.
func testConfig(t testing.TB, dir string) Config {
	c := Default()
	c.Dir, c.Listen, c.Cluster, c.Gossip, c.Admin = dir, freePort(t), freePort(t), freePort(t), freePort(t)
	c.Mountpaths = []string{dir + "/m0", dir + "/m1"}
	c.AllowSharedFilesystem = true
	c.RootAccessKey, c.RootSecretKey = testKey, testSecret
	if err := c.Validate(); err != nil {
		t.Fatal(err)
	}
	return c
}

// running is a node that runs in this process.
type running struct {
	heap   fittedHeap
	t      *testing.T
	cfg    Config
	client *api.Client
	said   *bytes.Buffer // what a person must see; read it after stop
	cancel context.CancelFunc
	ended  chan error
}

// start runs a node and waits until it is ready.
func start(t *testing.T, cfg Config) *running {
	return startIn(t, cfg, Surroundings{Log: slog.New(slog.DiscardHandler)})
}

// startIn is start with the log and the machine of s.
func startIn(t *testing.T, cfg Config, s Surroundings) *running {
	r := launch(t, cfg, s)
	r.awaitReady()
	return r
}

// launch runs a node, and does not wait for it.
func launch(t *testing.T, cfg Config, s Surroundings) *running {
	client, err := api.New(api.Options{Endpoint: "http://" + cfg.Listen, AccessKey: testKey, Secret: testSecret})
	if err != nil {
		t.Fatal(err)
	}
	r := &running{t: t, cfg: cfg, client: client, said: &bytes.Buffer{}, ended: make(chan error, 1)}
	var ctx context.Context
	ctx, r.cancel = context.WithCancel(context.Background())
	go func() {
		r.ended <- Run(ctx, cfg, Surroundings{Log: s.Log, Machine: s.Machine, Announce: r.said, Version: "test", Heap: &r.heap, ProbedOnPublicPort: s.ProbedOnPublicPort})
	}()
	return r
}

func (r *running) awaitReady() {
	r.t.Helper()
	deadline := time.After(3 * time.Minute)
	again := time.NewTicker(10 * time.Millisecond)
	defer again.Stop()
	for {
		if status, _ := r.admin("/readyz"); status == 200 {
			return
		}
		select {
		case err := <-r.ended:
			r.t.Fatalf("the node ended before it was ready: %v", err)
		case <-deadline:
			r.t.Fatal("the node is not ready after 3 min")
		case <-again.C:
		}
	}
}

func (r *running) admin(path string) (status int, body string) {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Get("http://" + r.cfg.Admin + path)
	if err != nil {
		return 0, ""
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		r.t.Fatal(err)
	}
	return resp.StatusCode, string(b)
}

func (r *running) stop() {
	r.t.Helper()
	r.client.Close()
	r.cancel()
	if err := <-r.ended; err != nil {
		r.t.Errorf("the node ended with %v, want nil", err)
	}
}

// awaitTakeover waits until the node serves all its slots. It reports ready before that, and holds a request for 10 s only.
func (r *running) awaitTakeover() {
	r.t.Helper()
	r.cluster("serving all its slots", func(*api.Cluster) bool {
		_, metrics := r.admin("/metrics")
		return strings.Contains(metrics, "\nais_takeover_slots 0\n")
	})
}

func (r *running) put(bucket, name, text string) {
	r.t.Helper()
	r.awaitTakeover()
	if _, err := r.client.Put(r.t.Context(), bucket, name, strings.NewReader(text), int64(len(text)), nil); err != nil {
		r.t.Fatalf("put %s/%s: %v", bucket, name, err)
	}
}

func (r *running) get(bucket, name string) string {
	r.t.Helper()
	r.awaitTakeover()
	_, body, err := r.client.Get(r.t.Context(), bucket, name, nil)
	if err != nil {
		r.t.Fatalf("get %s/%s: %v", bucket, name, err)
	}
	defer body.Close()
	b, err := io.ReadAll(body)
	if err != nil {
		r.t.Fatal(err)
	}
	return string(b)
}

func TestANodeKeepsWhatItWasGiven(t *testing.T) {
	dir := t.TempDir()
	n := start(t, testConfig(t, dir))
	if _, err := n.client.CreateBucket(t.Context(), api.BucketCreate{Name: "photos"}); err != nil {
		t.Fatal(err)
	}
	large := strings.Repeat("0123456789abcdef", 1<<18)
	n.put("photos", "small", "some bytes")
	n.put("photos", "large", large)
	n.stop()
	if n.said.Len() > 0 {
		t.Errorf("with a given root key it said %q, want nothing", n.said)
	}

	cfg := testConfig(t, dir) // other ports, the same data
	n = start(t, cfg)
	defer n.stop()
	if got := n.get("photos", "small"); got != "some bytes" {
		t.Errorf("after a restart: %q", got)
	}
	if got := n.get("photos", "large"); got != large {
		t.Errorf("after a restart the large object has %d bytes or others", len(got))
	}
}

// No node leaves a goroutine behind, however it ends. fasthttp keeps one in the process for the Date
// header.
func TestMain(m *testing.M) {
	// Most of these tests wait for leases and elections, so one for each core would leave the cores idle.
	if err := flag.Set("test.parallel", strconv.Itoa(3*min(runtime.GOMAXPROCS(0), 4))); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"),
		goleak.IgnoreAnyFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode")) // may outlive gossip by a second
}

func TestManyNodesInOneProcess(t *testing.T) {
	const many = 8
	var wg sync.WaitGroup
	for i := range many {
		n := start(t, testConfig(t, t.TempDir()))
		wg.Go(func() {
			defer n.stop()
			bucket := "bucket-" + strconv.Itoa(i)
			if _, err := n.client.CreateBucket(t.Context(), api.BucketCreate{Name: bucket}); err != nil {
				t.Errorf("node %d: %v", i, err)
				return
			}
			n.put(bucket, "name", fmt.Sprint(i))
			if got := n.get(bucket, "name"); got != fmt.Sprint(i) {
				t.Errorf("node %d gave %q", i, got)
			}
			if all, err := n.client.Buckets(t.Context()); err != nil || len(all) != 1 {
				t.Errorf("node %d has %d buckets, %v: want its own", i, len(all), err)
			}
		})
	}
	wg.Wait()
}

func TestAChangeOfConfigurationIsFollowed(t *testing.T) {
	n := start(t, testConfig(t, t.TempDir()))
	defer n.stop()
	region := "eu-north-7"
	if _, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"s3.region": &region}); err != nil {
		t.Fatal(err)
	}
	listIn := func(region string) int {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+n.cfg.Listen+"/?max-buckets=1", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Close = true
		if err := auth.NewSigner(auth.Credential{AccessKey: testKey, Secret: testSecret}, region).SignHTTP(r, "", time.Now()); err != nil {
			t.Fatal(err)
		}
		got, err := (&http.Client{Timeout: time.Minute}).Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer got.Body.Close()
		return got.StatusCode
	}
	again := time.NewTicker(10 * time.Millisecond)
	defer again.Stop()
	for deadline := time.After(time.Minute); listIn("us-east-1") != http.StatusBadRequest || listIn(region) != http.StatusOK; {
		select {
		case <-again.C:
		case <-deadline:
			t.Fatalf("S3 answers %d for the old region and %d for the new one", listIn("us-east-1"), listIn(region))
		}
	}
	if _, err := n.client.Buckets(t.Context()); err != nil {
		t.Errorf("the region locks out a REST client: %v", err)
	}
}

func TestAdminPort(t *testing.T) {
	n := start(t, testConfig(t, t.TempDir()))
	defer n.stop()
	if _, err := n.client.CreateBucket(t.Context(), api.BucketCreate{Name: "photos"}); err != nil {
		t.Fatal(err)
	}
	n.put("photos", "a", "x")
	_, text := n.admin("/metrics")
	for _, want := range []string{`ais_build_info{version="test"} 1`, "go_goroutines", "process_resident_memory_bytes",
		"ais_front_requests_total", "ais_store_records{", "ais_mountpath_serving{"} {
		if !strings.Contains(text, want) {
			t.Errorf("/metrics lacks %s", want)
		}
	}
	if status, text := n.admin("/healthz"); status != 200 || !strings.Contains(text, `"problems":[]`) {
		t.Errorf("/healthz: %d %s", status, text)
	}
	cluster, err := n.client.Cluster(t.Context())
	if err != nil || len(cluster.Nodes) != 1 || len(cluster.Nodes[0].Mountpaths) != 2 {
		t.Fatalf("cluster: %+v, %v", cluster, err)
	}
	if _, text := n.admin("/readyz"); !strings.Contains(text, cluster.Nodes[0].ID) {
		t.Errorf("/readyz does not name the node %s: %s", cluster.Nodes[0].ID, text)
	}
}

func TestASecondNodeOnTheDirectoryIsRefused(t *testing.T) {
	dir := t.TempDir()
	n := start(t, testConfig(t, dir))
	defer n.stop()
	err := Run(t.Context(), testConfig(t, dir), Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard})
	if err == nil || !strings.Contains(err.Error(), "another node is running on") {
		t.Errorf("got %v, want that another node runs there", err)
	}
}

func TestAPortThatIsTakenEndsTheStart(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, which := range []string{"admin", "public"} {
		cfg := testConfig(t, t.TempDir())
		if cfg.Admin = l.Addr().String(); which == "public" {
			cfg.Listen, cfg.Admin = l.Addr().String(), freePort(t)
		}
		err := Run(t.Context(), cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard})
		if err == nil || !strings.Contains(err.Error(), which+" port") {
			t.Errorf("%s port taken: got %v", which, err)
		}
	}
}

func TestTheDrawnRootKeyIsSaidOnce(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.RootAccessKey, cfg.RootSecretKey = "", ""
	for i, want := range []bool{true, false} {
		n := start(t, cfg)
		n.stop()
		if got := strings.Contains(n.said.String(), "access key"); got != want {
			t.Errorf("start %d said %q", i+1, n.said)
		}
	}
}

func TestOnlyRootKeysPassTheAdminGate(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	n := &node{machine: realMachine(), cfg: cfg, surroundings: Surroundings{Version: "test", Announce: io.Discard}, log: slog.New(slog.DiscardHandler), metrics: newRegistry("test")}
	defer func() {
		if err := n.close(); err != nil {
			t.Error(err)
		}
	}()
	target := "http://node:8083/metrics?x=1"
	request := func(key, secret string) *http.Request {
		r := httptest.NewRequest("GET", target, nil)
		if key != "" {
			signer := auth.NewSigner(auth.Credential{AccessKey: key, Secret: secret}, "us-east-1")
			if err := signer.SignHTTP(r, auth.EmptySHA256, time.Now()); err != nil {
				t.Fatal(err)
			}
		}
		return r
	}
	if err := n.doors.AdmitRoot(request(testKey, testSecret)); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("while starting: got %v, want kind Unavailable", err)
	}
	if err := n.lock(); err != nil {
		t.Fatal(err)
	}
	mustSucceed(t, n.reservePorts(t.Context()))
	g := newGroup(t.Context())
	defer func() {
		g.fail(context.Canceled)
		if err := g.wait(); err != nil {
			t.Error(err)
		}
	}()
	if err := n.open(g); err != nil {
		t.Fatal(err)
	}
	if err := n.doors.AdmitRoot(request(testKey, testSecret)); err != nil {
		t.Errorf("a root key: %v", err)
	}
	for _, bad := range [][2]string{{"", ""}, {testKey, "another secret"}, {"nobody", testSecret}} {
		if err := n.doors.AdmitRoot(request(bad[0], bad[1])); !ais.IsKind(err, ais.Denied) {
			t.Errorf("key %q: got %v, want kind Denied", bad[0], err)
		}
	}

	for _, c := range []control.Command{
		control.UserPut{User: control.User{Name: "mona", ID: "m1", Policies: []string{"monitor"}}},
		control.UserPut{User: control.User{Name: "alice", ID: "a1", Policies: []string{"readwrite"}}},
		control.KeyPut{Key: control.Key{AccessKey: "MONA", User: "mona", Secret: testSecret}},
		control.KeyPut{Key: control.Key{AccessKey: "ALICE", User: "alice", Secret: testSecret}},
	} {
		if _, _, err := n.state.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	if err := n.doors.AdmitRoot(request("MONA", testSecret)); err != nil {
		t.Errorf("metrics for monitor: %v", err)
	}
	if err := n.doors.AdmitRoot(request("ALICE", testSecret)); !ais.IsKind(err, ais.Denied) {
		t.Errorf("metrics for an ordinary user: got %v, want kind Denied", err)
	}
	target = "http://node:8083/debug/pprof/heap"
	if err := n.doors.AdmitRoot(request("MONA", testSecret)); !ais.IsKind(err, ais.Denied) {
		t.Errorf("a profile for monitor: got %v, want kind Denied", err)
	}
}
