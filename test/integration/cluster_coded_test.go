package integration

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	api "github.com/ais/ais/api/client"
)

// shelves are the folders of shards of a node.
func shelves(t testing.TB, n *node) []string {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(n.dir, "data", "*", ".ais", "shards"))
	if err != nil || len(all) == 0 {
		t.Fatalf("the node at %s has %v for shards: %v", n.address(), all, err)
	}
	return all
}

func shardsOf(t testing.TB, n *node) (files []string) {
	t.Helper()
	for _, dir := range shelves(t, n) {
		all, err := filepath.Glob(filepath.Join(dir, "*.shard"))
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, all...)
	}
	return files
}

// moveFiles moves the entries of a directory into another, which may exist, and removes the first.
func moveFiles(from, to string) error {
	entries, err := os.ReadDir(from)
	err = errors.Join(err, os.MkdirAll(to, 0o700))
	for _, e := range entries {
		err = errors.Join(err, os.Rename(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())))
	}
	return errors.Join(err, os.Remove(from))
}

// readValues reads all values from a node.
func readValues(t testing.TB, n *node, bucket string, values []value) {
	t.Helper()
	var all sync.WaitGroup
	for w := range 8 {
		all.Go(func() {
			c := newRaw(n)
			for i := w; i < len(values); i += 8 {
				if err := c.checkValue(t.Context(), bucket, values[i]); err != nil {
					t.Errorf("from the node at %s: %v", n.address(), err)
					return
				}
			}
		})
	}
	all.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

// storeMany puts small objects into a bucket of its own, with two copies.
func storeMany(t testing.TB, c *raw, bucket string, count int) (all []value) {
	t.Helper()
	c.makeBucket(t, bucket)
	for i := range count {
		all = append(all, value{fmt.Sprint(i), uint64(i), int64(i) * 20})
	}
	var puts sync.WaitGroup
	for part := range slices.Chunk(all, (count+7)/8) {
		puts.Go(func() {
			for _, v := range part {
				c.putValue(t, bucket, v)
			}
		})
	}
	puts.Wait()
	return all
}

// flipAnywhere flips so many bits in the volumes and shards of a node, wherever they lie.
func flipAnywhere(t testing.TB, n *node, count int) {
	t.Helper()
	type file struct {
		path string
		size int64
	}
	var files []file
	sum := int64(0)
	for _, name := range regularFiles(t, n.mountpath()) {
		if ext := filepath.Ext(name); ext != ".vol" && ext != ".shard" {
			continue
		}
		path := filepath.Join(n.mountpath(), name)
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file{path, info.Size()})
		sum += info.Size()
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for range count {
		at := rng.Int64N(sum)
		for _, f := range files {
			if at < f.size {
				flipBit(t, f.path, at)
				break
			}
			at -= f.size
		}
	}
}

// inspect has a node inspect itself.
func (f *fleet) inspect(n *node) {
	f.t.Helper()
	x := f.startJob(f.nodes[0], api.XactionStart{Kind: "inspect", Parameters: map[string]string{"target": f.id(n)}})
	f.awaitJob(f.nodes[0], x.ID, "is done", completed)
}

// inspected is what inspections of a node have found since it began. All of it must be repaired.
func (f *fleet) inspected(t testing.TB, n *node) (found int64) {
	t.Helper()
	state, err := cluster(t.Context(), f.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range shownNode(state, f.id(n)).Mountpaths {
		if found += m.Inspection.Found; m.Inspection.Unrepairable != 0 || m.Inspection.Repaired != m.Inspection.Found {
			t.Errorf("not all is repaired: %+v", m.Inspection)
		}
	}
	return found
}

// TestClusterCoded: what is packed into coded sets is served whatever is lost of them, within what parity makes good, and comes back whole.
func TestClusterCoded(t *testing.T) {
	t.Parallel() // it mostly waits
	damageCodedSets(t, testLease)
}

func damageCodedSets(t testing.TB, lease string) {
	f := startFleet(t, 3)
	f.set(map[string]string{"cluster.lease": lease, "ec.set_size": "16MiB"})
	f.awaitSettled(agreeMax)
	asked := newRaw(f.nodes[0])
	if err := asked.rest(t.Context(), "POST", "/v1/buckets", api.BucketCreate{Name: "cold", Policy: "copies=2"}, nil); err != nil {
		t.Fatal(err)
	}
	policy := func(t testing.TB, to string) {
		t.Helper()
		if err := asked.rest(t.Context(), "PATCH", "/v1/buckets/cold", map[string]string{"policy": to}, nil); err != nil {
			t.Fatal(err)
		}
	}
	var values []value
	for i, size := range []int64{0, 1, 4096, 70_000, 1 << 20, 5<<20 + 3} {
		for j := range 40 >> i {
			values = append(values, value{key: fmt.Sprintf("o/%d/%d", size, j), size: size})
		}
	}
	for _, v := range values {
		asked.putValue(t, "cold", v)
	}
	all := func(t testing.TB, nodes ...*node) {
		t.Helper()
		for _, n := range nodes {
			readValues(t, n, "cold", values)
		}
	}
	whole := func(t testing.TB, want int) {
		t.Helper()
		eventually(t, jobWait, "all coded sets are whole", func() error {
			c, err := cluster(t.Context(), f.nodes[0])
			if err != nil {
				return err
			}
			for _, n := range c.Nodes {
				if n.Shards == nil || n.Shards.Due == nil || *n.Shards.Due != 0 {
					return fmt.Errorf("node %s says of its shards: %+v; %q", n.ID, n.Shards, c.Notes)
				}
			}
			if got := len(shardsOf(t, f.nodes[1])); got != want {
				return fmt.Errorf("the node has %d shards, want %d", got, want)
			}
			return nil
		})
	}
	shards := 0

	f.step(t, "they are packed", func(t testing.TB) {
		policy(t, "ec=2+1")
		x := f.startJob(f.nodes[0], api.XactionStart{Kind: "ec", Bucket: "cold"})
		x = f.awaitJob(f.nodes[0], x.ID, "is done", completed)
		if shards = len(shardsOf(t, f.nodes[1])); x.Objects == 0 || shards == 0 {
			t.Fatalf("%d records were packed into sets of which the node has %d shards", x.Objects, shards)
		}
		all(t, f.nodes...)
		f.awaitJob(f.nodes[0], f.startJob(f.nodes[0], api.XactionStart{Kind: "vacuum"}).ID, "is done", completed)
		shards = len(shardsOf(t, f.nodes[1]))
		eventually(t, jobWait, "the used bytes of a disk include its shards", func() error {
			c, err := cluster(t.Context(), f.nodes[0])
			if err != nil {
				return err
			}
			used, want := int64(0), int64(0)
			for _, m := range shownNode(c, f.id(f.nodes[1])).Mountpaths {
				used += m.Used
			}
			for _, dir := range shelves(t, f.nodes[1]) {
				want += allocatedBytes(dir) * 9 / 10
			}
			if used < want {
				return fmt.Errorf("got %d, want at least %d", used, want)
			}
			return nil
		})
	})

	f.step(t, "a node has lost its shards", func(t testing.TB) {
		n := f.nodes[1]
		n.kill()
		for _, v := range values {
			awaitValue(t, asked, "cold", v)
		}
		for _, file := range shardsOf(t, n) {
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
		n.start()
		all(t, n)
		whole(t, shards)
	})

	f.step(t, "a node is damaged while it runs", func(t testing.TB) {
		for _, file := range shardsOf(t, f.nodes[1]) {
			info, err := os.Stat(file)
			if err != nil {
				t.Fatal(err)
			}
			flipBit(t, file, info.Size()/2)
		}
		all(t, f.nodes...)
	})

	f.step(t, "many places of a node are damaged", func(t testing.TB) {
		objects, flips := 300, 100
		if long() {
			objects, flips = 2000, 1000
		}
		hot := storeMany(t, asked, "hot", objects)
		whole(t, shards)
		hurt := f.nodes[1]
		f.awaitSettled(hangMax)
		hurt.pauseProcess() // or a repair may remove a file between two flips
		flipAnywhere(t, hurt, flips)
		hurt.resume()
		for _, n := range f.nodes {
			readValues(t, n, "hot", hot)
		}
		all(t, f.nodes...)
		f.inspect(hurt)
		whole(t, shards)
		found := f.inspected(t, hurt)
		if t.Logf("%d volumes and records were damaged", found); found == 0 {
			t.Error("the inspection has found nothing")
		}
		f.inspect(hurt)
		if again := f.inspected(t, hurt); again != found {
			t.Errorf("a second inspection has found %d more", again-found)
		}
		f.proven(jobWait, f.nodes[0])
		readValues(t, hurt, "hot", hot)
		all(t, hurt)
	})

	f.step(t, "more is away than parity makes good", func(t testing.TB) {
		whole(t, shards)
		away := f.nodes[1:]
		var dirs []string
		for _, n := range away {
			dirs = append(dirs, shelves(t, n)...)
		}
		restart := func(do func(dir string) error) {
			for _, n := range away {
				n.stop()
			}
			for _, dir := range dirs {
				if err := do(dir); err != nil {
					t.Fatal(err)
				}
			}
			f.begin(away...)
			f.agree(agreeMax)
		}
		restart(func(dir string) error { return os.Rename(dir, dir+".aside") })
		var refused atomic.Int64
		var asking sync.WaitGroup
		for _, v := range values {
			asking.Go(func() { // each waits a while for what is away
				r, err := asked.do(t.Context(), call{method: "GET", path: "/cold/" + v.key})
				switch {
				case err != nil && v.size > 1<<20: // it was cut off where another shard begins
				case err != nil || r.status != http.StatusOK && r.status != http.StatusServiceUnavailable:
					t.Errorf("%s: got %v, error %v", v.key, r, err)
				case r.status == http.StatusServiceUnavailable:
					refused.Add(1)
				case !bytes.Equal(r.body, v.bytes()):
					t.Errorf("%s: got other bytes", v.key)
				}
			})
		}
		asking.Wait()
		if refused.Load() == 0 {
			t.Error("no object was refused")
		}
		restart(func(dir string) error { return moveFiles(dir+".aside", dir) }) // a repair may have created dir again
		f.awaitSettled(hangMax)
		all(t, f.nodes...)
	})

	f.step(t, "they are to lie in copies again", func(t testing.TB) {
		policy(t, "copies=2")
		whole(t, 0)
		all(t, f.nodes...)
	})
}
