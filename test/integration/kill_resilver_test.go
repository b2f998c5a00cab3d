package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/testsize"
)

// TestKillResilver kills the node again and again while slots move among its disks, under load. After each start it goes on
// with them by itself, and every object is as it was; once they lie where they are to lie, an audit that reads all finds nothing.
func TestKillResilver(t *testing.T) {
	aloneIfFull(t)
	kills, count, keys := 2, 300, 5
	if long() {
		kills, count, keys = 100, 400, 30
	}
	random := testsize.Random(t)
	root := t.TempDir()
	var paths []string
	for i := range 3 {
		paths = append(paths, filepath.Join(root, "disk"+strconv.Itoa(i)))
		if err := os.Mkdir(paths[i], 0o700); err != nil {
			t.Fatal(err)
		}
	}
	f := startRealFleet(t, 1, "--allow-shared-filesystem", "--mountpath", paths[0], "--mountpath", paths[1])
	n := f.nodes[0]
	c := newRaw(n)
	c.makeBucket(t, "kill")
	if err := c.rest(t.Context(), "POST", "/v1/buckets", api.BucketCreate{Name: "still", Policy: "copies=1"}, nil); err != nil {
		t.Fatal(err)
	}
	still := make([]value, count)
	var all sync.WaitGroup
	for w := range 16 {
		all.Go(func() {
			for i := w; i < count; i += 16 {
				still[i] = value{"v" + strconv.Itoa(i), uint64(i), int64(100 + i%200*150)}
				if i%100 == 0 {
					still[i].size += 3 << 20
				}
				if r, err := c.do(t.Context(), call{method: "PUT", path: "/still/" + still[i].key, stream: still[i].reader(), size: still[i].size}); err != nil || r.status != http.StatusOK {
					t.Errorf("put %v: %v, %v", still[i], r, err)
				}
			}
		})
	}
	all.Wait()
	var workers []*worker
	for i := range 4 {
		workers = append(workers, newWorker(c, "kill", i, keys, random.Uint64()))
	}
	// The first two disks stay; the third comes and goes.
	verbs := []api.MountpathVerb{api.AttachMountpath, api.DisableMountpath, api.EnableMountpath, api.DetachMountpath}
	// A resilver may finish before the kill. If too many do, further kills follow without a delay.
	hit, hitsLeast, k := 0, max(1, kills/4), 0
	for ; k < kills || hit < hitsLeast && k < kills+20*hitsLeast; k++ {
		verb := verbs[k%len(verbs)]
		eventually(t, hangMax, fmt.Sprintf("%s is taken", verb), func() error {
			return c.rest(t.Context(), "POST", "/v1/nodes/"+f.id(n)+"/mountpaths/"+string(verb), api.MountpathChange{Path: paths[2]}, nil)
		})
		life := time.Duration(random.IntN(1500)) * time.Millisecond
		if k >= kills {
			life = 0
		}
		stormUntil(t, n, workers, life, 1, false)
		n.start()
		if moving, err := f.moving(n); err == nil && moving > 0 {
			hit++
		}
		eventually(t, hangMax, "the node lists again", func() error { // it takes over each slot before
			_, err := c.tryList(t.Context(), "kill", true, 1000)
			return err
		})
		if err := verifyAll(t.Context(), c, workers); err != nil {
			t.Fatalf("after kill %d, in %s: %v", k, verb, err)
		}
		if k%len(verbs) != len(verbs)-1 && k < kills-1 && random.IntN(3) > 0 {
			continue // the next change comes in the middle of this one
		}
		f.awaitResilvered(n)
		if faults := readAll(t, c, "still", still); len(faults) > 0 {
			t.Fatalf("after kill %d, in %s: %d objects cannot be read: %.300q", k, verb, len(faults), faults)
		}
		f.audited(hangMax, n, true)
	}
	t.Logf("%d of %d kills hit a resilver", hit, k)
	if hit < hitsLeast {
		t.Errorf("only %d of %d kills hit a resilver: this proves little", hit, k)
	}
}

// moving is how many slots of a node do not lie on the disks on which they are to lie.
func (f *fleet) moving(n *node) (slots int64, err error) {
	var all api.Mountpaths
	err = newRaw(n).rest(f.t.Context(), "GET", "/v1/nodes/"+f.id(n)+"/mountpaths", nil, &all)
	for _, m := range all.Mountpaths {
		if slots += m.Leaving; m.State == "detaching" || m.State == "disabling" {
			slots++
		}
	}
	return slots, err
}

func (f *fleet) awaitResilvered(n *node) {
	f.t.Helper()
	eventually(f.t, hangMax, "all slots lie where they are to lie", func() error {
		slots, err := f.moving(n)
		if err == nil && slots > 0 {
			err = fmt.Errorf("%d do not", slots)
		}
		return err
	})
}
