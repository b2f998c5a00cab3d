package node

import (
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/mountpath"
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

func TestWeightFollowsAfterAnHour(t *testing.T) {
	now := time.Unix(1700000000, 0)
	s := scales{told: 100}
	for _, step := range []struct {
		after  time.Duration
		weight uint32
		tells  bool
	}{
		{0, 200, false}, {59 * time.Minute, 200, false}, {time.Minute, 200, true}, {time.Minute, 200, false},
		{time.Minute, 100, false}, {30 * time.Minute, 199, false}, {time.Minute, 100, false}, {59 * time.Minute, 100, false}, {time.Minute, 100, true},
		{0, 109, false}, {2 * time.Hour, 109, false}, {0, 0, false}, {2 * time.Hour, 0, false},
	} {
		now = now.Add(step.after)
		if got := s.weigh(now, step.weight); got != step.tells {
			t.Errorf("%d after %s: told %v, want %v", step.weight, step.after, got, step.tells)
		}
	}
}

func TestWhenACapacityIsAnnounced(t *testing.T) {
	for _, c := range []struct {
		known, now uint32
		estimated  bool
		want       bool
	}{{0, 1000, false, true}, {0, 1000, true, true}, {1000, 1015, false, false}, {1000, 970, false, true}, {1000, 2000, true, false}} {
		if got := capacityDue(c.known, &mountpath.Size{Usable: int64(c.now) << 20, Estimated: c.estimated}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
