package integration

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestClusterSyncsTreeWhileDisksFail runs aws s3 sync against three nodes of two disks while disks leave, rot and
// return, and wants the same tree back. One node is harmed at a time, which two copies must survive.
func TestClusterSyncsTreeWhileDisksFail(t *testing.T) {
	t.Parallel()
	requireProgram(t, "aws")
	const bucket = "tree"
	batch := sized(30, 100)
	files := 8 * batch
	f := startTwoDiskFleet(t, 3)
	first := f.nodes[0]
	wantCLI(t, first, "", "bucket", "create", bucket, "--policy", "copies=2")
	tree := sourceTree(t, files)
	storeOutdatedTree(t, first, bucket, tree)
	f.awaitRedundancy(bucket)

	upload := startGatedSync(t, first, tree, "s3://"+bucket)
	upload.admit(batch)

	t.Log("a disk leaves a running node, and returns")
	upload.during(batch, func() { f.unplug(first, 0) })
	upload.admit(batch / 2)
	upload.during(batch/2, func() {
		f.plugIn(first, 0)
		f.enable(first, 0)
		f.awaitRedundancy(bucket)
	})

	t.Log("a disk rots under a running node")
	upload.during(batch, func() {
		rotVolumes(t, f.nodes[1].disk(1), nil)
		wantCLI(t, first, "", "start", "inspect", f.id(f.nodes[1]), "--progress")
		f.awaitRedundancy(bucket)
	})

	t.Log("a disk leaves, the node crashes, the disk that stood in rots, and the first one returns")
	last := f.nodes[2]
	f.set(map[string]string{"rebalance.enabled": "false"}) // the backfill of a real disk takes hours
	f.unplug(last, 0)
	older := recordOffsets(t, last.disk(1))
	upload.admit(2 * batch)
	upload.during(batch/2, func() {
		last.kill()
		rotVolumes(t, last.disk(1), older)
		f.plugIn(last, 0)
		last.start()
		f.enable(last, 0)
		f.agree(hangMax)
	})
	upload.finish()

	download := func(when string, n *node) {
		t.Helper()
		back := t.TempDir()
		if err := awsSync(t.Context(), n.url(), "s3://"+bucket, back); err != nil {
			t.Fatalf("download %s: %v", when, err)
		}
		if err := sameTrees(back, tree); err != nil {
			t.Fatalf("download %s: %v", when, err)
		}
	}
	download("before the repair", last)
	f.set(map[string]string{"rebalance.enabled": "true"})
	wantCLI(t, first, "", "start", "rebalance")
	wantCLI(t, first, "", "start", "inspect", f.id(last), "--progress")
	f.awaitRedundancy(bucket)
	f.audited(hangMax, first, true)
	download("after the repair", f.nodes[1])
}

func startTwoDiskFleet(t *testing.T, count int) *fleet {
	f := &fleet{t: t, whole: t, ids: map[*node]string{}}
	for range count {
		n := f.layOut("--allow-shared-filesystem")
		for i := range 2 {
			importOK(t, os.Mkdir(n.disk(i), 0o700))
			n.args = append(n.args, "--mountpath", n.disk(i))
		}
	}
	f.nodes[0].start()
	f.begin(f.nodes[1:]...)
	f.know()
	f.awaitVoters(hangMax, f.nodes[0], count)
	f.set(map[string]string{"mountpath.probe": "1s", "cluster.lease": testLease})
	f.agree(hangMax)
	return f
}

// disk is a mountpath of a node of startTwoDiskFleet.
func (n *node) disk(i int) string { return filepath.Join(n.dir, fmt.Sprint("disk", i)) }

// storeOutdatedTree stores objects that a sync of the tree has to overwrite or delete, so that a stale replica shows.
func storeOutdatedTree(t *testing.T, n *node, bucket, tree string) {
	c := newRaw(n)
	for i, name := range regularFiles(t, filepath.Join(tree, "go")) {
		info, err := os.Stat(filepath.Join(tree, "go", name))
		importOK(t, err)
		if i%4 == 3 {
			name += ".deleted"
		}
		c.putValue(t, bucket, value{"go/" + name, 1, info.Size()%1000 + 1}) // sync compares sizes
	}
}

// unplug moves a disk away, and waits until the node reports it lost.
func (f *fleet) unplug(n *node, disk int) {
	f.t.Helper()
	importOK(f.t, os.Rename(n.disk(disk), n.disk(disk)+".away"))
	eventually(f.t, hangMax, "the disk is lost", func() error { return f.diskIs(n, disk, api.StateLost) })
}

func (f *fleet) plugIn(n *node, disk int) {
	f.t.Helper()
	importOK(f.t, os.Rename(n.disk(disk)+".away", n.disk(disk)))
}

// enable puts a returned disk into service, unless the node has done so.
func (f *fleet) enable(n *node, disk int) {
	f.t.Helper()
	eventually(f.t, hangMax, "the disk is in service", func() error {
		err := f.diskIs(n, disk, api.StateEnabled)
		if err != nil {
			out, _ := tryCLI(f.t, n, "storage", "mountpath", "enable", f.id(n), n.disk(disk)) // the next poll shows the result
			err = fmt.Errorf("%w; enable: %s", err, out)
		}
		return err
	})
}

func (f *fleet) diskIs(n *node, disk int, state string) error {
	var all api.Mountpaths
	err := quick(n, hangMax).rest(f.t.Context(), "GET", "/v1/nodes/"+f.id(n)+"/mountpaths", nil, &all)
	if err == nil && !slices.ContainsFunc(all.Mountpaths, func(m api.Mountpath) bool { return m.Path == n.disk(disk) && m.State == state }) {
		err = fmt.Errorf("the node has %+v", all.Mountpaths)
	}
	return err
}

// awaitRedundancy waits until the map is settled and the bucket survives the loss of a node.
func (f *fleet) awaitRedundancy(bucket string) {
	f.t.Helper()
	f.agree(hangMax)
	f.awaitSettled(hangMax)
	awaitTolerance(f.t, f.nodes[0], bucket, 1)
}

// recordOffsets returns the offsets of the records in each volume of a disk (docs/internals/disk-format.md).
func recordOffsets(t *testing.T, disk string) map[string][]int64 {
	t.Helper()
	volumes, err := filepath.Glob(filepath.Join(disk, ".ais", "volumes", "*.vol"))
	importOK(t, err)
	offsets := map[string][]int64{}
	for _, path := range volumes {
		content, err := os.ReadFile(path)
		if !os.IsNotExist(err) { // vacuum may have removed it
			importOK(t, err)
		}
		for at := 0; at+112 <= len(content); at += 64 {
			if bytes.HasPrefix(content[at:], []byte("aisR")) {
				offsets[path] = append(offsets[path], int64(at))
			}
		}
	}
	return offsets
}

// rotVolumes flips a bit in the head of every third record of a disk, except for the spared ones.
func rotVolumes(t *testing.T, disk string, spared map[string][]int64) {
	t.Helper()
	damaged := 0
	for path, offsets := range recordOffsets(t, disk) {
		for i := len(spared[path]); i < len(offsets); i += 3 {
			flipBit(t, path, offsets[i]+40)
			damaged++
		}
	}
	if damaged == 0 {
		t.Fatalf("%s has no records to damage", disk)
	}
	t.Logf("damaged %d records on %s", damaged, disk)
}

// awsSync makes one tree equal to another. The client repeats a request often enough to outlast a failover.
func awsSync(ctx context.Context, endpoint, from, to string) error {
	env := []string{"AWS_CONFIG_FILE=" + os.DevNull, "AWS_ACCESS_KEY_ID=" + rootKey, "AWS_SECRET_ACCESS_KEY=" + rootSecret,
		"AWS_DEFAULT_REGION=" + region, "AWS_MAX_ATTEMPTS=10"}
	return tool(ctx, env, "aws", "--endpoint-url", endpoint, "--cli-read-timeout", "0", "s3", "sync", "--delete", "--only-show-errors", from, to)
}

// gatedSync is one run of aws s3 sync behind a relay that holds each PUT until the test admits it. The run therefore
// spans all faults on a machine of any speed.
type gatedSync struct {
	t       *testing.T
	tickets chan struct{} // one for each PUT; closed to admit all
	ended   chan struct{}
	err     error // of the run, once it has ended
}

func startGatedSync(t *testing.T, n *node, from, to string) *gatedSync {
	g := &gatedSync{t: t, tickets: make(chan struct{}), ended: make(chan struct{})}
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.address()})
	relay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			select {
			case <-g.tickets:
			case <-g.ended:
				return
			}
		}
		forward.ServeHTTP(w, r)
	}))
	go func() {
		defer close(g.ended)
		ctx, cancel := context.WithTimeout(t.Context(), 2*hangMax)
		defer cancel()
		g.err = awsSync(ctx, relay.URL, from, to)
	}()
	t.Cleanup(func() {
		<-g.ended
		relay.Close()
	})
	return g
}

// admit lets a number of PUTs pass. The last of them may still be under way when it returns.
func (g *gatedSync) admit(count int) {
	g.t.Helper()
	g.during(count, func() {})
}

// during admits a number of PUTs while a step runs, and waits for both.
func (g *gatedSync) during(count int, step func()) {
	g.t.Helper()
	var admitting sync.WaitGroup
	admitting.Go(func() {
		for range count {
			select {
			case g.tickets <- struct{}{}:
			case <-g.ended:
			}
		}
	})
	step()
	admitting.Wait()
	select {
	case <-g.ended:
		g.t.Fatalf("the upload ended before the faults did: %v", g.err)
	default:
	}
}

// finish admits all further PUTs, and waits for the end of the run.
func (g *gatedSync) finish() {
	g.t.Helper()
	close(g.tickets)
	if <-g.ended; g.err != nil {
		g.t.Fatalf("upload: %v", g.err)
	}
}
