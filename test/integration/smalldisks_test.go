package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	api "github.com/ais/ais/api/client"
)

// startSmallDisks starts three nodes with two disks of 64 MiB each, and stores objects of 128 KiB in the bucket photos.
// It returns the mount points of the first node.
func startSmallDisks(t *testing.T, start func(testing.TB, int, ...string) *fleet, objects int) (f *fleet, disks []string, photos []value) {
	t.Helper()
	mountpaths := func() (args []string) {
		for range 2 {
			dir := t.TempDir()
			mountTmpfs(t, dir, 64<<20)
			disks = append(disks, dir)
			args = append(args, "--mountpath", filepath.Join(dir, "m"))
		}
		return args
	}
	f = start(t, 1, mountpaths()...)
	f.add(mountpaths()...)
	f.add(mountpaths()...)
	f.agree(agreeMax)
	f.awaitVoters(agreeMax, f.nodes[0], 3)
	f.awaitSettled(agreeMax)
	wantCLI(t, f.nodes[0], "", "bucket", "create", "photos", "--policy", "copies=2") // with three, no data could leave a node
	return f, disks[:2], putPhotos(t, f.nodes[0], "old", objects)
}

// putPhotos repeats a write that meets a change of the map, but none that is refused for space.
func putPhotos(t *testing.T, n *node, prefix string, count int) (photos []value) {
	t.Helper()
	c := newRaw(n)
	for i := range count {
		v := value{fmt.Sprint(prefix, i), uint64(i), 128 << 10}
		eventually(t, hangMax, "the write succeeds", func() error {
			r, err := c.do(t.Context(), call{method: http.MethodPut, path: "/photos/" + v.key, stream: v.reader(), size: v.size})
			if err != nil || r.status == http.StatusOK {
				return err
			}
			if r.status == http.StatusInsufficientStorage {
				t.Fatalf("PUT %s: %v", v.key, r)
			}
			return fmt.Errorf("status %d", r.status)
		})
		photos = append(photos, v)
	}
	return photos
}

func awaitPhotos(t *testing.T, n *node, photos []value) {
	t.Helper()
	c := newRaw(n)
	eventually(t, hangMax, "all objects are listed", func() error {
		got, err := namesIn(t.Context(), n, "photos")
		if err == nil && got != len(photos) {
			err = fmt.Errorf("got %d, want %d", got, len(photos))
		}
		return err
	})
	for _, v := range photos {
		eventually(t, hangMax, "the object is read", func() error { return c.checkValue(t.Context(), "photos", v) })
	}
}

func TestDiskIsDrainedToOtherNodes(t *testing.T) {
	aloneIfFull(t)
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	f, disks, photos := startSmallDisks(t, startFleetWithAllSlots, 760) // few slots would fill the disks unevenly
	n := f.nodes[0]
	c := newRaw(n)
	route := "/v1/nodes/" + f.id(n) + "/mountpaths"
	disk := api.MountpathChange{Path: filepath.Join(disks[0], "m")}
	change := func(verb string) {
		eventually(t, hangMax, verb, func() error { return c.rest(t.Context(), http.MethodPost, route+"/"+verb, disk, nil) })
	}
	change("disable")
	photos = append(photos, putPhotos(t, n, "new", 10)...)
	await := func(what string, is func(api.Mountpath) bool) {
		eventually(t, hangMax, what, func() error {
			var all api.Mountpaths
			err := c.rest(t.Context(), http.MethodGet, route, nil, &all)
			for _, d := range all.Mountpaths {
				if d.Path == disk.Path && is(d) {
					return nil
				}
			}
			return fmt.Errorf("got %+v, error %v", all, err)
		})
	}
	await("the disk is drained", func(d api.Mountpath) bool { return d.State == "disabled" })
	change("detach")
	wantCLI(t, n, "", "wait", "rebalance")
	wantCLI(t, n, "", "config", "cluster", "rebalance.enabled=false")
	change("attach")
	// The other disk leaves when the node has its share back, and none of that data.
	eventually(t, hangMax, "the share returns", func() error {
		if m := clusterOf(t, n).Map; m.Settled == m.Version {
			return fmt.Errorf("got %+v", m)
		}
		return nil
	})
	disk.Path = filepath.Join(disks[1], "m")
	change("disable")
	wantCLI(t, n, "", "config", "cluster", "rebalance.enabled=true")
	await("the other disk is drained", func(d api.Mountpath) bool { return d.State == "disabled" })
	wantCLI(t, n, "", "wait", "rebalance")
	change("enable")
	await("the disk has most of its 32 MiB again", func(d api.Mountpath) bool { return d.Used > 22<<20 })
	awaitPhotos(t, n, photos)
}

func TestOthersStandInForANodeThatCannotStore(t *testing.T) {
	aloneIfFull(t)
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	f, disks, photos := startSmallDisks(t, startFleet, 30)
	full := f.nodes[0]
	for _, disk := range disks {
		fillFilesystem(t, disk)
	}
	f.awaitState(hangMax, f.nodes[1], f.id(full), "down")
	photos = append(photos, putPhotos(t, full, "new", 30)...)
	f.nodes[2].kill()
	awaitPhotos(t, full, photos)
	for _, disk := range disks {
		filler, _ := filepath.Glob(filepath.Join(disk, "other*"))
		if err := os.Remove(filler[0]); err != nil {
			t.Fatal(err)
		}
	}
	f.awaitState(hangMax, f.nodes[1], f.id(full), "alive")
}
