package node

import (
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// TestMountpathsByCommand: one comes, another is to go, and stays after all, while objects are read; the control state has a
// copy on the new one, too. Package target tests how slots move.
func TestMountpathsByCommand(t *testing.T) {
	cfg := aside(t, "n")
	cfg.AllowSharedFilesystem = true
	r := start(t, cfg)
	r.awaitReady()
	r.bucket("photos")
	r.put("photos", "name", "text")
	ctx, id := t.Context(), r.cluster("there", func(c *api.Cluster) bool { return true }).Nodes[0].ID
	change := func(verb api.MountpathVerb, c api.MountpathChange) []api.Mountpath {
		t.Helper()
		all, err := r.client.ChangeMountpath(ctx, id, verb, c)
		if err != nil {
			t.Fatalf("%s %s: %v", verb, c.Path, err)
		}
		return all
	}
	state := func(all []api.Mountpath, dir string) string {
		if i := slices.IndexFunc(all, func(m api.Mountpath) bool { return m.Path == dir }); i >= 0 {
			return all[i].State
		}
		return ""
	}
	first, third := cfg.Mountpaths[0], filepath.Join(filepath.Dir(cfg.Dir), "m2")
	if _, err := r.client.ChangeMountpath(ctx, id, api.AttachMountpath, api.MountpathChange{Path: third, MustExist: true}); err == nil {
		t.Fatal("a directory that must exist was created")
	}
	if all := change(api.AttachMountpath, api.MountpathChange{Path: third, Weigh: true}); len(all) != 3 || state(all, third) != "enabled" {
		t.Errorf("after the attach: %+v", all)
	}
	if got := r.heap.Load(); got != 3 {
		t.Errorf("after the attach the heap is sized for %d mountpaths, want 3", got)
	}
	r.cluster("weighs what it has", func(c *api.Cluster) bool {
		return c.Nodes[0].Weight == max(1, c.Nodes[0].Mountpaths[0].Total>>30) // all are on one filesystem
	})
	if got := state(change(api.DisableMountpath, api.MountpathChange{Path: first}), first); got != "disabling" && got != "disabled" {
		t.Errorf("disabled by command, the first is %s", got)
	}
	if got := state(change(api.EnableMountpath, api.MountpathChange{Path: first}), first); got != "enabled" {
		t.Errorf("enabled again, the first is %s", got)
	}
	if got := r.get("photos", "name"); got != "text" {
		t.Errorf("read %q, want text", got)
	}
	_, err := r.client.ChangeMountpath(ctx, id, api.DetachMountpath, api.MountpathChange{Path: "/nowhere"})
	if !ais.IsKind(err, ais.NotFound) {
		t.Errorf("detach of what is no mountpath: got %v, want NotFound", err)
	}
	r.stop()
	readCopy(t, copyOn(third))
	r = start(t, cfg)
	r.stop()
	if got := r.heap.Load(); got != 3 {
		t.Errorf("after a restart the heap is sized for %d mountpaths, want 3", got)
	}
}

// fittedHeap holds the last argument of Fit.
type fittedHeap struct{ atomic.Int64 }

func (h *fittedHeap) Fit(mountpaths int) { h.Store(int64(mountpaths)) }
