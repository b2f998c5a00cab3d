package node

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/inspect"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

// keyNode is a node whose parts a test can observe.
type keyNode struct {
	*node
	t           *testing.T // the test or subtest that is running
	client      *api.Client
	bucketsMade int
	finishedJob string
}

func openKeyNode(t *testing.T, open func(*node, *group) error, adjust ...func(*node)) *keyNode {
	s := discarded()
	n := &node{machine: realMachine(), cfg: testConfig(t, t.TempDir()), surroundings: s, log: s.Log, metrics: newRegistry("test"), group: newGroup(context.Background())}
	for _, f := range adjust {
		f(n)
	}
	client, err := api.New(api.Options{Endpoint: "http://" + n.cfg.Listen, AccessKey: testKey, Secret: testSecret})
	mustSucceed(t, err)
	t.Cleanup(func() {
		client.Close()
		n.group.fail(context.Canceled)
		for _, err := range []error{n.group.wait(), n.close()} {
			if err != nil {
				t.Error(err)
			}
		}
	})
	mustSucceed(t, n.lock())
	mustSucceed(t, n.reservePorts(n.group.ctx))
	mustSucceed(t, open(n, n.group))
	k := &keyNode{node: n, t: t, client: client}
	k.eventually("a lease", func() bool { return n.state.Lease() == nil })
	return k
}

func (n *keyNode) eventually(what string, ok func() bool) {
	n.t.Helper()
	again := time.NewTicker(20 * time.Millisecond)
	defer again.Stop()
	for deadline := time.After(time.Minute); !ok(); {
		select {
		case <-again.C:
		case <-deadline:
			n.t.Fatalf("waited a minute for %s", what)
		}
	}
}

// call repeats a request while the node is unavailable, as it is when a busy machine lets its lease run out.
func call[T any](n *keyNode, request func(context.Context) (T, error)) (reply T) {
	n.t.Helper()
	var err error
	n.eventually("the node to be available", func() bool {
		reply, err = request(n.t.Context())
		return !ais.IsKind(err, ais.Unavailable)
	})
	mustSucceed(n.t, err)
	return reply
}

// set changes a key in the narrowest scope that it allows. "" unsets it.
func (n *keyNode) set(s control.Setting, value string) {
	n.t.Helper()
	change := api.SettingsChange{string(s.Name): &value}
	if value == "" {
		change[string(s.Name)] = nil
	}
	call(n, func(ctx context.Context) ([]api.Setting, error) {
		if s.Scope == control.ScopeNode {
			return n.client.ChangeNodeConfig(ctx, n.id(), change)
		}
		return n.client.ChangeConfig(ctx, change)
	})
}

type s3Reply struct {
	status int
	body   string
	header http.Header
}

func (r s3Reply) says(text string) bool { return strings.Contains(r.body, text) }

// s3 sends "METHOD TARGET" with headers of the form "Name: value", and signs it unless it has a signature.
func (n *keyNode) s3(line string, headers ...string) s3Reply {
	method, target, _ := strings.Cut(line, " ")
	r, err := http.NewRequestWithContext(n.t.Context(), method, "http://"+n.cfg.Listen+target, nil)
	mustSucceed(n.t, err)
	for _, h := range headers {
		if name, value, _ := strings.Cut(h, ": "); name == "Host" {
			r.Host = value
		} else {
			r.Header.Set(name, value)
		}
	}
	if r.Header.Get("Authorization") == "" {
		signer := auth.NewSigner(auth.Credential{AccessKey: testKey, Secret: testSecret}, "us-east-1")
		mustSucceed(n.t, signer.SignHTTP(r, auth.EmptySHA256, time.Now()))
	}
	reply, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	mustSucceed(n.t, err)
	body, err := io.ReadAll(reply.Body)
	mustSucceed(n.t, err)
	mustSucceed(n.t, reply.Body.Close())
	return s3Reply{reply.StatusCode, string(body), reply.Header}
}

func (n *keyNode) newBucket() *api.Bucket {
	return call(n, func(ctx context.Context) (*api.Bucket, error) {
		n.bucketsMade++
		return n.client.CreateBucket(ctx, api.BucketCreate{Name: fmt.Sprint("bucket-", n.bucketsMade)})
	})
}

func (n *keyNode) leaseLeft() time.Duration {
	return time.Duration(n.replica.LeaseDeadline() - consensus.BootClock())
}

// runner returns what the scheduler knows of the node from its heartbeats.
func (n *keyNode) runner() api.Runner {
	if r := call(n, n.client.Cluster).Nodes[0].Runner; r != nil {
		return *r
	}
	return api.Runner{}
}

// congestion returns the congestion control that the public port would get at the next start.
func (n *keyNode) congestion() string {
	next := &node{machine: realMachine(), cfg: Config{Listen: freePort(n.t)}, state: n.state, log: n.log, release: reservations{public: func() {}}}
	port, used, err := next.listenPublic(n.t.Context())
	mustSucceed(n.t, err)
	mustSucceed(n.t, port.Close())
	return used
}

func (n *keyNode) listsFinishedJobAsActive() bool {
	if n.finishedJob == "" {
		n.finishedJob = call(n, func(ctx context.Context) (*api.Xaction, error) {
			return n.client.StartXaction(ctx, api.XactionStart{Kind: control.KindRebalance})
		}).ID
		n.eventually("the job to finish", func() bool {
			x, ok := n.state.View().Xaction(n.finishedJob)
			return ok && x.State.Finished()
		})
	}
	return len(call(n, func(ctx context.Context) (*api.Xactions, error) {
		return n.client.Register(ctx, api.XactionQuery{Kind: control.KindRebalance, State: "active"})
	}).Xactions) > 0
}

// recordingTarget stands in for the target of a job, and records what it is asked to do.
type recordingTarget struct {
	pack.Home
	inspected time.Time
	pack      job.PackRequest
	bandwidth int64
}

func (r *recordingTarget) Enter(ctx context.Context, _ job.Pass) (context.Context, func(), error) {
	return ctx, func() {}, nil
}

func (r *recordingTarget) Pack(_ context.Context, request job.PackRequest) (job.PackPlan, error) {
	r.pack = request
	return job.PackPlan{}, nil
}

func (r *recordingTarget) Inspections() []job.Inspection {
	return []job.Inspection{{Mountpath: 1, Bytes: 1 << 30, Oldest: r.inspected.UnixMilli()}}
}

func (r *recordingTarget) Inspect(_ context.Context, request job.InspectRequest, _ job.InspectProgress) error {
	r.bandwidth = request.Bandwidth()
	return nil
}

func (n *keyNode) jobEnv(r *recordingTarget) *job.Env {
	return &job.Env{Self: n.dir.Record.Node, State: n.state, Guard: r}
}

// packRequest returns what an ec job asks of this node's target.
func (n *keyNode) packRequest() job.PackRequest {
	r := &recordingTarget{}
	for _, route := range (pack.Coder{Home: r}).Routes(n.jobEnv(r)) {
		if route.Path == "/target/pack" {
			_, err := route.Serve(n.t.Context(), rpc.Peer{Node: n.dir.Record.Node}, []byte(`{"cold": true}`))
			mustSucceed(n.t, err)
		}
	}
	return r.pack
}

// inspectBandwidth returns the rate at which a requested inspection reads.
func (n *keyNode) inspectBandwidth() int64 {
	r := &recordingTarget{}
	run := job.NewRun(&control.Xaction{Kind: inspect.Name, Scope: control.XactionScope{Bucket: 1}})
	mustSucceed(n.t, inspect.New(inspect.Needs{Volumes: r}).Work(n.t.Context(), n.jobEnv(r), run.Task))
	return r.bandwidth
}

// inspectionDue reports whether a disk that was last inspected so long ago gets an automatic inspection.
func (n *keyNode) inspectionDue(age time.Duration) bool {
	now := time.Now()
	r := &recordingTarget{inspected: now.Add(-age)}
	return len(inspect.New(inspect.Needs{Volumes: r}).Detect(n.jobEnv(r), now)) > 0
}

// checkTestSetsKey checks that "file:Test" exists, and that it names the key or its constant. Functions of the same file
// that it calls count too; comments do not.
func checkTestSetsKey(t *testing.T, test string, key control.Name) {
	path, name, _ := strings.Cut(test, ":")
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("../..", path), nil, parser.SkipObjectResolution)
	mustSucceed(t, err)
	unread := map[string]*ast.BlockStmt{}
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil {
			unread[f.Name.Name] = f.Body
		}
	}
	if unread[name] == nil || !strings.HasPrefix(name, "Test") {
		t.Fatalf("there is no test %s", test)
	}
	constant := strings.NewReplacer(".", "", "_", "").Replace(string(key))
	var mentions func(function string) bool
	mentions = func(function string) (found bool) {
		body := unread[function]
		if body == nil {
			return false
		}
		delete(unread, function)
		for n := range ast.Preorder(body) {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				found = found || strings.EqualFold(n.Sel.Name, constant)
			case *ast.BasicLit:
				found = found || n.Value == strconv.Quote(string(key))
			case *ast.Ident:
				found = found || mentions(n.Name)
			}
		}
		return found
	}
	if !mentions(name) {
		t.Errorf("%s does not mention the key", test)
	}
}
