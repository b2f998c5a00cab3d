package node

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

// files are the contents of the files below a directory, by relative name.
type files map[string]string

// readFiles skips what vanishes meanwhile, as a backup program does, and the space that is only set aside.
func readFiles(t *testing.T, dir string) files {
	all := files{}
	mustSucceed(t, filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.Contains(name, "ballast") {
			return nil
		}
		if content, err := os.ReadFile(name); err == nil {
			all[strings.TrimPrefix(name, dir+"/")] = string(content)
		}
		return nil
	}))
	return all
}

// with returns the files, but those whose names contain one of the parts as they are in other.
func (f files) with(other files, parts ...string) files {
	matches := func(name string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(name, part) })
	}
	mixed := maps.Clone(f)
	maps.DeleteFunc(mixed, func(name, _ string) bool { return matches(name) })
	for name, content := range other {
		if matches(name) {
			mixed[name] = content
		}
	}
	return mixed
}

func (f files) restore(t *testing.T) (dir string) {
	dir = t.TempDir()
	for name, content := range f {
		mustSucceed(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		mustSucceed(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

func serverConfig(t *testing.T, dir string) Config {
	cfg := testConfig(t, dir)
	cfg.Mountpaths = cfg.Mountpaths[:1]
	return cfg
}

func (r *running) user(name string) {
	r.t.Helper()
	_, err := r.client.CreateUser(r.t.Context(), api.UserCreate{Name: name})
	mustSucceed(r.t, err)
}

func (r *running) wantUsers(want map[string]bool) {
	r.t.Helper()
	for name, exists := range want {
		if _, err := r.client.User(r.t.Context(), name); (err == nil) != exists {
			r.t.Errorf("user %s: got %v, want it to exist: %t", name, err, exists)
		}
	}
}

func (r *running) remote(name string, far *running) {
	r.t.Helper()
	_, err := r.client.CreateRemote(r.t.Context(), api.RemoteCreate{Name: name, URL: "http://" + far.cfg.Listen, AccessKey: testKey, SecretKey: testSecret, Force: true})
	mustSucceed(r.t, err)
}

func (r *running) suspended() bool {
	r.t.Helper()
	c, err := r.client.Cluster(r.t.Context())
	mustSucceed(r.t, err)
	return strings.Contains(strings.Join(c.Notes, "\n"), "ais config cluster remote.read_only=false")
}

// The copy begins right after a user was removed, so the mountpath's copy of the state still has that user. The original
// restarts twice before the copy ends, and runs beside each restored node.
func TestACopyWithFilesOfDifferentAgesStarts(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.bucket("photos")
	n.put("photos", "a", "unchanged")
	n.user("removed")
	n.stop()
	n = start(t, cfg)
	n.user("kept")
	mustSucceed(t, n.client.DeleteUser(t.Context(), "removed"))
	early := readFiles(t, cfg.Dir)
	for range 2 {
		n.stop()
		n = start(t, cfg)
	}
	defer n.stop()
	n.bucket("later")
	n.put("later", "b", "of another bucket")
	n.put("photos", "changed", "during the copy")
	late := readFiles(t, cfg.Dir)

	for name, c := range map[string]files{
		"a torn log":         early.with(late, "control/promise"),
		"no log":             early.with(nil, "control/"),
		"a missing table":    late.with(early, "m0/").with(nil, ".sst"),
		"the directory last": late.with(early, "m0/"),
		"the disk last":      early.with(late, "m0/"),
		"the volumes last":   early.with(late, "/volumes/", "/index/"),
		"the epochs first":   late.with(early, "node.json", "target.json", "identity"),
	} {
		t.Run(name, func(t *testing.T) {
			cfg := serverConfig(t, c.restore(t))
			restored := start(t, cfg)
			restored.wantUsers(map[string]bool{"kept": true, "removed": false})
			restored.put("photos", "changed", "after the restore")
			restored.bucket("fresh")
			restored.stop()
			restored = start(t, cfg)
			defer restored.stop()
			for key, want := range map[string]string{"a": "unchanged", "changed": "after the restore"} {
				if got := restored.get("photos", key); got != want {
					t.Errorf("%s: got %q, want %q", key, got, want)
				}
			}
			if _, view := restored.exported(); view.Map().Generation() != 2 || view.Buckets()[0].ID < 1<<32 {
				t.Errorf("got generation %d and the id %v for a new bucket, want one new generation", view.Map().Generation(), view.Buckets()[0].ID)
			}
		})
	}
}

func TestANodeAloneFallsBackOnItsDisk(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.user("kept")
	n.stop()
	mustSucceed(t, os.WriteFile(filepath.Join(cfg.Dir, "control/promise"), nil, 0o600))
	for _, name := range []string{"control.spare", "provisioned.json", "root-key.reset", "origin"} {
		mustSucceed(t, os.WriteFile(filepath.Join(cfg.Dir, name), make([]byte, 512), 0o600))
	}
	n = start(t, cfg)
	defer n.stop()
	n.wantUsers(map[string]bool{"kept": true})
}

func TestACopyLeavesTheIndexOfTheOriginal(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	cfg.IndexDir = t.TempDir()
	n := start(t, cfg)
	n.bucket("photos")
	n.put("photos", "a", "some bytes")
	n.stop()
	before := readFiles(t, cfg.IndexDir)
	n = start(t, serverConfig(t, readFiles(t, cfg.Dir).restore(t)))
	defer n.stop()
	if got := n.get("photos", "a"); got != "some bytes" || !maps.Equal(readFiles(t, cfg.IndexDir), before) {
		t.Errorf("got %q, or the original's index has changed", got)
	}
}

func TestACopyChangesNoRemoteUntilResumed(t *testing.T) {
	t.Parallel()
	far := start(t, serverConfig(t, t.TempDir()))
	defer far.stop()
	far.bucket("photos")
	far.put("photos", "a", "the original's")
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.remote("far", far)
	n.bucket("cached")
	_, err := n.client.ChangeBucket(t.Context(), "cached", api.BucketChange{Backend: new("far/photos")})
	mustSucceed(t, err)
	n.stop()

	moved := filepath.Join(t.TempDir(), "moved")
	mustSucceed(t, os.Rename(cfg.Dir, moved))
	n = start(t, serverConfig(t, moved))
	if n.suspended() {
		t.Error("a move has suspended the remotes")
	}
	n.stop()

	copied := readFiles(t, moved).restore(t)
	mustSucceed(t, MarkRestored(moved, discarded()))
	for _, dir := range []string{copied, moved} {
		start(t, serverConfig(t, dir)).stop()
		n = start(t, serverConfig(t, dir))
		want := n.get("cached", "a")
		_, err = n.client.Put(t.Context(), "cached", "a", strings.NewReader("x"), 1, nil)
		wantRefusal(t, err, "cannot be used")
		if got := far.get("photos", "a"); got != want || !n.suspended() {
			t.Errorf("the remote has %q, want %q, and a note", got, want)
		}
		_, err = n.client.ChangeConfig(t.Context(), api.SettingsChange{string(control.RemoteReadOnly): new("false")})
		mustSucceed(t, err)
		n.stop()
		n = start(t, serverConfig(t, dir))
		n.put("cached", "a", dir)
		if got := far.get("photos", "a"); got != dir || n.suspended() {
			t.Errorf("after resuming, the remote has %q, or the note stays", got)
		}
		n.stop()
	}
}

// One test, because a cluster takes long to form: a copy of all nodes, and then its export in an empty installation.
func TestARestoredClusterSuspendsItsRemotes(t *testing.T) {
	t.Parallel()
	configs := []Config{serverConfig(t, t.TempDir()), serverConfig(t, t.TempDir())}
	configs[1].Join = []string{configs[0].Listen}
	var nodes [2]*running
	for i := range configs {
		configs[i].Secret = "a secret of the test"
		nodes[i] = start(t, configs[i])
	}
	nodes[0].remote("far", nodes[0])
	nodes[0].bucket("photos")
	app, err := nodes[0].client.CreateUser(t.Context(), api.UserCreate{Name: "app"})
	mustSucceed(t, err)
	export, _ := nodes[0].exported()
	nodes[1].stop()
	nodes[0].stop()

	for i, cfg := range configs {
		cfg.Dir = readFiles(t, cfg.Dir).restore(t)
		cfg.Mountpaths = []string{cfg.Dir + "/m0"}
		nodes[i] = launch(t, cfg, discarded())
		defer nodes[i].stop()
	}
	nodes[0].awaitReady()
	nodes[0].cluster("suspended", func(*api.Cluster) bool { return nodes[0].suspended() })

	saved := filepath.Join(t.TempDir(), "saved")
	mustSucceed(t, os.WriteFile(saved, export, 0o600))
	used := serverConfig(t, t.TempDir())
	start(t, used).stop()
	if err := ForceNew(t.Context(), used, discarded(), saved); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("on a node of another cluster: got %v, want kind NotFound", err)
	}
	empty := serverConfig(t, t.TempDir())
	mustSucceed(t, ForceNew(t.Context(), empty, discarded(), saved))
	empty.Secret = configs[0].Secret
	n := start(t, empty)
	defer n.stop()
	n.put("photos", "a", "some bytes")
	c := n.cluster("ok and settled", func(c *api.Cluster) bool { return c.State == api.StateOK && c.Map.Settled == c.Map.Version })
	if len(c.Nodes) != 1 || !n.suspended() {
		t.Errorf("got the nodes %+v and the notes %q, want one node with suspended remotes", c.Nodes, c.Notes)
	}
	client, err := api.New(api.Options{Endpoint: "http://" + empty.Listen, AccessKey: app.AccessKey, Secret: app.SecretKey})
	mustSucceed(t, err)
	defer client.Close()
	_, err = client.Buckets(t.Context())
	mustSucceed(t, err)
}
