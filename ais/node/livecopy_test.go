package node

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/test/testsize"
)

const copiedBucket = "data"

// objects are the contents of a bucket, by key.
type objects map[string]string

// workload changes a bucket, one request at a time, and remembers each state since a copy began.
type workload struct {
	*running
	random  *rand.Rand
	states  []objects
	renames int
}

func (w *workload) now() objects { return w.states[len(w.states)-1] }

// set notes a new state. No content is "".
func (w *workload) set(key, content string) {
	next := maps.Clone(w.now())
	next[key] = content
	if content == "" {
		delete(next, key)
	}
	w.states = append(w.states, next)
}

// write stores an object that is inline, has extents, or is coded on arrival.
func (w *workload) write(key string) {
	content := make([]byte, []int{500, 20_000, 300_000, 1<<20 + 1}[w.random.IntN(4)])
	_, _ = rand.NewChaCha8([32]byte{byte(w.random.Uint32()), byte(w.random.Uint32()), byte(w.random.Uint32())}).Read(content)
	_, err := w.client.Put(w.t.Context(), copiedBucket, key, strings.NewReader(string(content)), int64(len(content)), nil)
	mustSucceed(w.t, err)
	w.set(key, string(content))
}

func (w *workload) remove(key string) {
	mustSucceed(w.t, w.client.Delete(w.t.Context(), copiedBucket, key, ""))
	w.set(key, "")
}

// change overwrites, renames or deletes one of the first keys.
func (w *workload) change(keys int) {
	key := fmt.Sprint("k", w.random.IntN(keys))
	content, exists := w.now()[key]
	switch choice := w.random.IntN(5); {
	case !exists || choice < 3:
		w.write(key)
	case choice == 3:
		w.renames++
		to := fmt.Sprint("renamed", w.renames)
		_, err := w.client.Copy(w.t.Context(), copiedBucket, key, copiedBucket, to, nil)
		mustSucceed(w.t, err)
		w.set(to, content)
		w.remove(key)
	default:
		w.remove(key)
	}
}

// awaitVacuum makes garbage, and waits until vacuum has emptied another file by itself. A request would end the waits.
func (w *workload) awaitVacuum() {
	waiting := func(c *api.Cluster) (bytes int64) {
		for _, m := range c.Nodes[0].Mountpaths {
			bytes += m.WaitingBytes
		}
		return bytes
	}
	before := waiting(w.cluster("there", func(c *api.Cluster) bool { return len(c.Nodes[0].Mountpaths) > 0 }))
	w.cluster("vacuumed", func(c *api.Cluster) bool {
		w.write("garbage")
		return waiting(c) > before
	})
}

// copyFiles copies the node as a backup program does, but in a random order: it lists a directory when it comes to it,
// and reads the files later. The bucket changes between the steps, and is vacuumed once.
func (w *workload) copyFiles(keys int) files {
	w.states = []objects{w.now()}
	copied := files{}
	todo := []string{"."}
	vacuumAt := len(w.cfg.Mountpaths) * (5 + w.random.IntN(10))
	for step := 0; len(todo) > 0; step++ {
		i := w.random.IntN(len(todo))
		name := todo[i]
		todo = slices.Delete(todo, i, i+1)
		entries, _ := os.ReadDir(filepath.Join(w.cfg.Dir, name)) // none for a file
		for _, entry := range entries {
			if !strings.Contains(entry.Name(), "ballast") {
				todo = append(todo, filepath.Join(name, entry.Name()))
			}
		}
		content, err := os.ReadFile(filepath.Join(w.cfg.Dir, name))
		if err == nil { // or else it is a directory, or has vanished
			copied[name] = string(content)
		}
		if step == vacuumAt {
			w.awaitVacuum()
		}
		if w.random.IntN(len(w.cfg.Mountpaths)) == 0 {
			w.change(keys)
		}
	}
	return copied
}

func (f files) withoutOneVolume(random *rand.Rand) files {
	volumes := slices.DeleteFunc(slices.Sorted(maps.Keys(f)), func(name string) bool {
		return !strings.HasSuffix(name, ".vol") || len(f[name]) <= format.HeaderSize
	})
	return f.with(nil, volumes[random.IntN(len(volumes))])
}

func configWithDisks(t *testing.T, dir string, disks int) Config {
	cfg := testConfig(t, dir)
	cfg.Mountpaths = nil
	for i := range disks {
		cfg.Mountpaths = append(cfg.Mountpaths, fmt.Sprint(dir, "/m", i))
	}
	return cfg
}

// tryGet returns "" for a key that does not exist.
func (r *running) tryGet(key string) (string, error) {
	_, body, err := r.client.Get(r.t.Context(), copiedBucket, key, nil)
	if ais.IsKind(err, ais.NotFound) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	defer func() { _ = body.Close() }()
	content, err := io.ReadAll(body)
	return string(content), err
}

// restoredCopy is a node that runs on a copy.
type restoredCopy struct {
	*running
	states []objects // of the original, during the copy
}

func (w *workload) restore(t *testing.T, copied files) restoredCopy {
	n := start(t, configWithDisks(t, copied.restore(t), len(w.cfg.Mountpaths)))
	t.Cleanup(n.stop)
	return restoredCopy{n, w.states}
}

// read compares every key with the values that it had during the copy, and returns the objects and the failures.
func (r restoredCopy) read() (got objects, failed map[string]error) {
	keys := objects{}
	for _, state := range r.states {
		maps.Copy(keys, state)
	}
	got = objects{}
	failed = map[string]error{}
	names := slices.Collect(maps.Keys(keys))
	contents := make([]string, len(names))
	errs := flow.Map(len(names), flow.Unlimited, func(i int) (err error) { // the client repeats a 503 for some seconds
		contents[i], err = r.tryGet(names[i])
		return err
	})
	for i, key := range names {
		content := contents[i]
		err := errs[i]
		switch {
		case err != nil:
			failed[key] = err
		case !slices.ContainsFunc(r.states, func(state objects) bool { return state[key] == content }):
			r.t.Errorf("%s has %d bytes, which it never had during the copy", key, len(content))
		case content != "":
			got[key] = content
		}
	}
	return got, failed
}

// wantAll waits until the node is healthy by itself, and then needs every key.
func (r restoredCopy) wantAll() objects {
	r.read() // no answer may be wrong meanwhile
	r.cluster("healthy and settled", func(c *api.Cluster) bool { return c.State == api.StateOK && c.Map.Settled == c.Map.Version })
	got, failed := r.read()
	for key, err := range failed {
		r.t.Errorf("%s: %v", key, err)
	}
	return got
}

// wantNoWrongAnswer allows 503 for as long as the status reports a loss.
func (r restoredCopy) wantNoWrongAnswer() {
	r.awaitTakeover()
	_, failed := r.read()
	c := r.cluster("there", func(c *api.Cluster) bool { return len(c.Nodes[0].Mountpaths) > 0 })
	lacking := slices.DeleteFunc(c.Nodes[0].Mountpaths, func(m api.Mountpath) bool { return m.Lacks == "" })
	for key, err := range failed {
		if !ais.IsKind(err, ais.Unavailable) || len(lacking) == 0 {
			r.t.Errorf("%s: got %v while %d disks report a loss, want Unavailable and a report", key, err, len(lacking))
		}
	}
	for _, m := range lacking {
		_, err := r.client.ChangeMountpath(r.t.Context(), c.Nodes[0].ID, api.AcceptMountpathLoss, api.MountpathChange{Path: m.Path})
		mustSucceed(r.t, err)
	}
	r.cluster("rid of the report", func(c *api.Cluster) bool {
		return !slices.ContainsFunc(c.Nodes[0].Mountpaths, func(m api.Mountpath) bool { return m.Lacks != "" || m.Doubted > 0 })
	})
}

func TestCopiesOfARunningServerMatchAModel(t *testing.T) {
	t.Parallel()
	for disks, policy := range map[int]string{1: "copies=1", 6: "ec=4+2"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			const keys = 16
			cfg := configWithDisks(t, t.TempDir(), disks)
			w := &workload{running: start(t, cfg), random: testsize.Random(t), states: []objects{{}}}
			defer func() { w.stop() }()
			_, err := w.client.ChangeConfig(t.Context(), api.SettingsChange{"volume.size": new("16MiB"), "ec.arrival_size": new("1MiB")})
			mustSucceed(t, err)
			_, err = w.client.CreateBucket(t.Context(), api.BucketCreate{Name: copiedBucket, Policy: policy})
			mustSucceed(t, err)
			for range testsize.Pick(1, 10) {
				w.awaitTakeover()
				for range 2 * keys {
					w.change(keys)
				}
				w.stop() // a loss shows only of files that an inventory names, and each start writes one
				w.running = start(t, cfg)
				w.cluster("settled", func(c *api.Cluster) bool { return c.Map.Settled == c.Map.Version })
				w.awaitTakeover()
				w.checkRestores(t, w.copyFiles(keys/2))
			}
		})
	}
}

func (w *workload) checkRestores(t *testing.T, copied files) {
	disks := len(w.cfg.Mountpaths)
	t.Run("whole", func(t *testing.T) {
		got := w.restore(t, copied).wantAll()
		if disks == 1 && !slices.ContainsFunc(w.states, func(state objects) bool { return maps.Equal(state, got) }) {
			t.Errorf("the keys %q are of different moments, so a renamed object may have no name", slices.Sorted(maps.Keys(got)))
		}
	})
	lacksVolume := copied.withoutOneVolume(w.random)
	if disks == 1 {
		t.Run("without a volume", func(t *testing.T) { w.restore(t, lacksVolume).wantNoWrongAnswer() })
		return
	}
	t.Run("without a volume", func(t *testing.T) { w.restore(t, lacksVolume).wantAll() })
	var shards []string
	for _, disk := range w.random.Perm(disks) {
		shards = append(shards, fmt.Sprintf("m%d/.ais/shards/", disk))
	}
	t.Run("without one disk's shards", func(t *testing.T) { w.restore(t, copied.with(nil, shards[0])).wantAll() })
	t.Run("without three disks' shards", func(t *testing.T) { w.restore(t, copied.with(nil, shards[:3]...)).wantNoWrongAnswer() })
}

// The copy of one disk lacks the volume with the new values. A bucket without a second copy must not hold up the other.
func TestAnotherDiskSuppliesWhatACopyLacks(t *testing.T) {
	t.Parallel()
	cfg := configWithDisks(t, t.TempDir(), 2)
	n := start(t, cfg)
	for name, policy := range map[string]string{copiedBucket: "copies=2", "single": "copies=1"} {
		_, err := n.client.CreateBucket(t.Context(), api.BucketCreate{Name: name, Policy: policy})
		mustSucceed(t, err)
	}
	before := objects{}
	for i := range 8 {
		before[fmt.Sprint("k", i)] = "old"
		n.put(copiedBucket, fmt.Sprint("k", i), "old")
	}
	n.stop()
	n = start(t, cfg)
	for key := range before {
		n.put(copiedBucket, key, "the new value")
	}
	n.stop()
	n = start(t, cfg)
	defer n.stop()
	// Until the stores have replaced the inventories of their stop, a copy is no live one, and its index knows what is lost.
	n.cluster("running its stores", func(*api.Cluster) bool {
		contents := slices.Collect(maps.Values(readFiles(t, cfg.Dir)))
		return !slices.ContainsFunc(contents, func(content string) bool { return strings.HasPrefix(content, `{"stopped":true`) })
	})
	copied := readFiles(t, cfg.Dir)
	maps.DeleteFunc(copied, func(name, content string) bool {
		return strings.HasPrefix(name, "m0/.ais/volumes/") && strings.Contains(content, "the new value")
	})

	restored := start(t, configWithDisks(t, copied.restore(t), 2))
	defer restored.stop()
	c := restored.cluster("there", func(c *api.Cluster) bool { return len(c.Nodes[0].Mountpaths) > 0 })
	if m := c.Nodes[0].Mountpaths[0]; m.Lacks == "" || m.Doubted == 0 || int(m.Doubted) == ais.Slots {
		t.Errorf("the disk lacks %q and has %d slots in doubt, want those of which it has the only copy", m.Lacks, m.Doubted)
	}
	for key := range before {
		if got := restored.get(copiedBucket, key); got != "the new value" {
			t.Errorf("%s: got %q", key, got)
		}
	}
}
