package integration

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
)

// jobWait is how long a job may take whose runner is lost: that has to be noticed first.
const jobWait = hangMax

// startJob asks a node for a job.
func (f *fleet) startJob(asked *node, s api.XactionStart) *api.Xaction {
	f.t.Helper()
	x := &api.Xaction{}
	if s.Key == "" {
		s.Key = rand.Text() // a repeated request returns the same job
	}
	defer recordSince(f.t, "job-start-s", time.Now())
	eventually(f.t, hangMax, "a job is taken", func() error {
		return quick(asked, hangMax).rest(f.t.Context(), "POST", "/v1/xactions", s, x)
	})
	return x
}

// awaitJob waits until ok holds of a job.
func (f *fleet) awaitJob(asked *node, id, what string, ok func(*api.Xaction) bool) *api.Xaction {
	f.t.Helper()
	x := &api.Xaction{}
	defer recordSince(f.t, "job-s", time.Now())
	eventually(f.t, jobWait, "job "+id+" "+what, func() error {
		*x = api.Xaction{}
		if err := quick(asked, hangMax).rest(f.t.Context(), "GET", "/v1/xactions/"+id, nil, x); err != nil {
			return err
		}
		if !ok(x) {
			if completed(x) || x.State == "failed" {
				f.t.Fatalf("job %s ended before it %s: %+v", id, what, x)
			}
			return fmt.Errorf("it is %s on %q with %d objects: %s", x.State, x.Node, x.Objects, x.Error)
		}
		return nil
	})
	return x
}

func completed(x *api.Xaction) bool { return x.State == "completed" }

// fillBucket puts small objects below a/, and one beside.
func (f *fleet) fillBucket(bucket string, count int) {
	f.t.Helper()
	newRaw(f.nodes[0]).makeBucket(f.t, bucket)
	f.awaitSettled(hangMax) // a PUT may get 503 while slots change their home
	serving := slices.DeleteFunc(f.up(), func(n *node) bool { return slices.Contains(n.args, "worker") })
	var all sync.WaitGroup
	for w := range 16 {
		all.Go(func() {
			c := newRaw(serving[w%len(serving)])
			for i := w; i < count; i += 16 {
				if r, err := c.do(f.t.Context(), call{method: "PUT", path: fmt.Sprintf("/%s/a/%05d", bucket, i), body: fmt.Appendf(nil, "body %d", i)}); err != nil || r.status != http.StatusOK {
					f.t.Errorf("put %d: %v, %v", i, r.status, err)
					return
				}
			}
		})
	}
	all.Wait()
	if r, err := newRaw(f.nodes[0]).do(f.t.Context(), call{method: "PUT", path: "/" + bucket + "/b", body: []byte("stays")}); err != nil || r.status != http.StatusOK {
		f.t.Fatalf("put: %v, %v", r.status, err)
	}
}

// namesIn counts the names of a bucket.
func namesIn(ctx context.Context, n *node, bucket string) (count int, err error) {
	c, err := api.New(api.Options{Endpoint: n.url(), AccessKey: rootKey, Secret: rootSecret, Region: region})
	if err != nil {
		return 0, err
	}
	defer c.Close()
	after := ""
	for {
		page, err := c.List(ctx, bucket, api.ListQuery{After: after})
		if err != nil {
			return 0, err
		}
		if count += len(page.Objects); page.Next == "" {
			return count, nil
		}
		after = page.Next
	}
}

// TestClusterJobs: jobs are done whatever becomes of the nodes that do them; a worker needs an address and the secret to
// take part.
func TestClusterJobs(t *testing.T) {
	t.Parallel() // it mostly waits
	disturbJobs(t, testLease)
}

func disturbJobs(t testing.TB, lease string) {
	f := startFleet(t, 3)
	f.set(map[string]string{"cluster.lease": lease})
	f.fillBucket("photos", sized(50, 400))
	f.awaitSettled(agreeMax)

	f.step(t, "damage is inspected", f.inspectDamage)

	f.step(t, "a runner is killed", func(t testing.TB) {
		f.interruptRunner(t, "killed", (*node).kill, (*node).start)
	})

	f.step(t, "a worker joins", func(t testing.TB) {
		f.set(map[string]string{"jobs.tasks": "0"}) // for the targets
		f.awaitNoWorkerSlots(t)
		began := time.Now()
		w := f.add("--roles", "worker")
		id := f.id(w)
		if err := quick(f.nodes[0], hangMax).rest(t.Context(), "PATCH", "/v1/nodes/"+id+"/config", map[string]string{"jobs.tasks": "2"}, nil); err != nil {
			t.Fatal(err)
		}
		x := f.startJob(f.nodes[0], api.XactionStart{Kind: "delete-prefix", Bucket: "photos", Parameters: map[string]string{"prefix": "a/"}})
		x = f.awaitJob(f.nodes[0], x.ID, "is given to the worker", func(x *api.Xaction) bool { return x.Node == id })
		t.Logf("the worker had its first job %v after it was started", time.Since(began).Round(time.Millisecond))
		f.awaitJob(f.nodes[0], x.ID, "is done", completed)
		wantKeyCount(t, f.nodes[0], "photos", 1)
	})
	f.set(map[string]string{"jobs.tasks": "2"})

	f.step(t, "a runner is stopped, and awakes", func(t testing.TB) {
		f.interruptRunner(t, "stopped", (*node).pauseProcess, (*node).resume)
	})

	f.step(t, "the primary is killed", f.interruptPrimary)
}

// awaitNoWorkerSlots waits until the scheduler has learned that no node takes jobs.
func (f *fleet) awaitNoWorkerSlots(t testing.TB) {
	t.Helper()
	eventually(t, hangMax, "no node takes jobs", func() error {
		c, err := cluster(t.Context(), f.nodes[0])
		if err != nil {
			return err
		}
		for _, n := range c.Nodes {
			if n.Runner == nil || n.Runner.Tasks != 0 {
				return fmt.Errorf("node %s reports %+v", n.ID, n.Runner)
			}
		}
		return nil
	})
}

func wantKeyCount(t testing.TB, n *node, bucket string, want int) {
	t.Helper()
	if got, err := namesIn(t.Context(), n, bucket); err != nil || got != want {
		t.Fatalf("bucket %s: got %d objects, error %v, want %d", bucket, got, err, want)
	}
}

// inspectDamage damages volumes of one node, has clients read what lies there, and then has the node inspect itself.
func (f *fleet) inspectDamage(t testing.TB) {
	newRaw(f.nodes[0]).makeBucket(t, "rotten")
	values := storeValues(t, newRaw(f.nodes[0]), "rotten", "one")
	hurt, flipped := f.nodes[1], 0
	for _, v := range values {
		if path, at, ok := lookForVolume(t, hurt, v, v.size/2); ok {
			flipBit(t, path, at)
			flipped++
		}
	}
	if flipped < 10 {
		t.Fatalf("the node holds %d of %d objects: this test shows nothing", flipped, len(values))
	}
	if faults := readAll(t, newRaw(f.nodes[2]), "rotten", values[:30]); len(faults) > 0 {
		t.Errorf("another copy is whole, and these are not served: %v", faults)
	}
	f.inspect(hurt)
	if f.inspected(t, hurt) == 0 {
		t.Error("nothing was found")
	}
	a := &api.Audit{}
	if err := quick(f.nodes[0], hangMax).rest(t.Context(), "GET", "/v1/cluster/audit?deep=true", nil, a); err != nil {
		t.Fatal(err)
	}
	for _, finding := range a.Findings {
		if finding.Rule == "records" || finding.Rule == "disks" {
			t.Errorf("after the inspection: %+v", finding)
		}
	}
}
