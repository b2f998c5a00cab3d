package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/loopfs"
)

const loopBytes = 8 << 30

// TestOneFilesystemCountsOnce runs a node on two mountpaths of a btrfs filesystem, and then adds a real disk.
func TestOneFilesystemCountsOnce(t *testing.T) {
	for _, kind := range []string{"subvolumes", "bind mount"} {
		t.Run(kind, func(t *testing.T) {
			mount := func() string { return loopfs.Mount(t, "btrfs", filepath.Join(t.TempDir(), "image"), loopBytes) }
			shared, other, cfg := mount(), mount(), aside(t, "n")
			loopfs.Run(t, "btrfs", "subvolume", "create", shared+"/a")
			if kind == "subvolumes" {
				loopfs.Run(t, "btrfs", "subvolume", "create", shared+"/b")
				cfg.Mountpaths = []string{shared + "/a", shared + "/b"}
			} else {
				if err := os.Mkdir(shared+"/a/b", 0o700); err != nil {
					t.Fatal(err)
				}
				cfg.Mountpaths = []string{shared + "/a", loopfs.Bind(t, shared+"/a/b")}
			}
			cfg.AllowSharedFilesystem = true
			r := start(t, cfg)
			r.bucket("photos")
			r.put("photos", "name", "text")
			if kind == "subvolumes" { // as a release ran them
				r.stop()
				cfg.AllowSharedFilesystem = false
				r = start(t, cfg)
				loopfs.Run(t, "btrfs", "subvolume", "create", shared+"/c")
				_, err := r.client.ChangeMountpath(t.Context(), r.node().ID, api.AttachMountpath, api.MountpathChange{Path: shared + "/c"})
				if err == nil || !strings.Contains(err.Error(), "same filesystem") {
					t.Errorf("attach of a third subvolume: got %v, want a refusal", err)
				}
			}
			defer r.stop()
			if got := r.get("photos", "name"); got != "text" {
				t.Errorf("read %q, want text", got)
			}
			r.wantFilesystems(1)

			// Some slots keep both copies on the shared filesystem, so the second one adds no tolerance.
			if _, err := r.client.ChangeMountpath(t.Context(), r.node().ID, api.AttachMountpath, api.MountpathChange{Path: other}); err != nil {
				t.Fatal(err)
			}
			r.wantFilesystems(2)
		})
	}
}

func (r *running) node() api.Node {
	return r.cluster("answers", func(*api.Cluster) bool { return true }).Nodes[0]
}

// wantFilesystems checks the capacity, and that a bucket with two copies survives no disk failure.
func (r *running) wantFilesystems(count int) {
	r.t.Helper()
	c := r.cluster("shows a tolerance", func(c *api.Cluster) bool {
		for _, m := range c.Nodes[0].Mountpaths {
			if m.Leaving > 0 {
				return false
			}
		}
		return len(c.Buckets) == 1
	})
	var capacity int64
	for _, m := range c.Nodes[0].Mountpaths {
		capacity += m.Total / int64(m.Sharing)
	}
	if want := int64(count) * loopBytes; capacity != want {
		r.t.Errorf("%d filesystems: got a capacity of %d, want %d", count, capacity, want)
	}
	if got := c.Buckets[0].Tolerance; got.Disks != 0 || got.PromisedDisks != count-1 {
		r.t.Errorf("%d filesystems: got %+v, want 0 of %d disks", count, got, count-1)
	}
}
