package integration

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/faultfs"
)

// shelf is a node alone whose mountpaths lie on filesystems that fail on command.
type shelf struct {
	*fleet
	disks []*faultfs.FS
	paths []string
}

func startShelf(t *testing.T, count int) *shelf {
	t.Helper()
	s := &shelf{}
	var args []string
	for range count {
		at := t.TempDir()
		d, err := faultfs.Mount(t.TempDir(), at)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := d.Close(); err != nil {
				t.Error(err)
			}
		})
		s.disks, s.paths = append(s.disks, d), append(s.paths, filepath.Join(at, "m"))
		args = append(args, "--mountpath", s.paths[len(s.paths)-1])
	}
	s.fleet = startFleet(t, 1, args...)
	s.set(map[string]string{"mountpath.probe": "1s"})
	return s
}

// makeBucket makes a bucket with so many copies of each object, on different disks.
func (s *shelf) makeBucket(c *raw, name string, copies int) {
	s.t.Helper()
	want := api.BucketCreate{Name: name, Policy: "copies=" + strconv.Itoa(copies)}
	if err := c.rest(s.t.Context(), "POST", "/v1/buckets", want, nil); err != nil {
		s.t.Fatal(err)
	}
}

// mountpath returns what the node says of a disk.
func (s *shelf) mountpath(i int) (api.Mountpath, error) {
	var all api.Mountpaths
	if err := newRaw(s.nodes[0]).rest(s.t.Context(), "GET", "/v1/nodes/"+s.id(s.nodes[0])+"/mountpaths", nil, &all); err != nil {
		return api.Mountpath{}, err
	}
	at := slices.IndexFunc(all.Mountpaths, func(m api.Mountpath) bool { return m.Path == s.paths[i] })
	if at < 0 {
		return api.Mountpath{}, fmt.Errorf("%s is not among %v", s.paths[i], all.Mountpaths)
	}
	return all.Mountpaths[at], nil
}

// serves says whether a disk is in service, by what the node says.
func (s *shelf) serves(i int) (bool, error) {
	m, err := s.mountpath(i)
	return m.State == api.StateEnabled, err
}

func (s *shelf) awaitDisk(i int, what string, is func(api.Mountpath) bool) {
	s.t.Helper()
	eventually(s.t, hangMax, s.paths[i]+" is "+what, func() error {
		m, err := s.mountpath(i)
		if err == nil && !is(m) {
			err = fmt.Errorf("got %+v", m)
		}
		return err
	})
}

// wantServing fails the test if a disk is out of service. A node that has just lost another one has no lease for a moment, and
// tells nothing.
func (s *shelf) wantServing(i int) {
	s.t.Helper()
	serves := false
	eventually(s.t, hangMax, "the node tells of its disks", func() (err error) {
		serves, err = s.serves(i)
		return err
	})
	if !serves {
		s.t.Errorf("disk %d is out of service, want that it serves", i)
	}
}

// TestDisksFail has disks of a node break, hang and crawl: the first is lost, the second returns by itself, and the
// third is only named.
func TestDisksFail(t *testing.T) { withFUSE(t, failDisks) }

func failDisks(t *testing.T) {
	s := startShelf(t, 5)
	n := s.nodes[0]
	c := newRaw(n)
	s.makeBucket(c, "many", 4)
	storeValues(t, c, "many", "kept")
	s.awaitSettled(agreeMax)
	s.disks[0].Set(faultfs.Fault{Ops: faultfs.All, Error: syscall.EIO})
	s.disks[1].Set(faultfs.Fault{Ops: faultfs.All, Hang: true})
	s.disks[2].Set(faultfs.Fault{Ops: faultfs.All, Delay: 400 * time.Millisecond})
	s.awaitDisk(0, "lost", func(m api.Mountpath) bool { return m.State == api.StateLost && !m.Paused })
	s.awaitDisk(1, "paused", func(m api.Mountpath) bool { return m.State == api.StateLost && m.Paused })
	s.awaitDisk(2, "slow", func(m api.Mountpath) bool { return m.State == api.StateEnabled && m.Slow })
	s.disks[1].Set()
	s.disks[2].Set()
	s.awaitDisk(1, "back", func(m api.Mountpath) bool { return m.State == api.StateEnabled && m.Error == "" })
	s.wantServing(2)
	s.wantServing(3)
	s.wantServing(4)
}

// TestDisksLie has one disk of a node flip bits, and then have its files end early: no wrong byte is served, whatever has
// another copy is, and the process lives. One without space is no sick disk: what it refuses is 507, and it serves on.
func TestDisksLie(t *testing.T) { withFUSE(t, corruptReads) }

func corruptReads(t *testing.T) {
	s := startShelf(t, 3)
	n := s.nodes[0]
	c := newRaw(n)
	s.makeBucket(c, "one", 1)
	values := storeValues(t, c, "one", "kept")
	for name, fault := range map[string]faultfs.Fault{
		"flipped": {Ops: faultfs.Read, Path: ".vol", Flip: true},
		"cut":     {Ops: faultfs.Read, Path: ".vol", End: 10_000},
	} {
		s.disks[0].Set(fault)
		faults := readAll(t, c, "one", values)
		t.Logf("%s: %d of %d objects cannot be read", name, len(faults), len(values))
		if len(faults) == 0 || len(faults) == len(values) {
			t.Errorf("%s: %d of %d objects cannot be read, want those on one disk", name, len(faults), len(values))
		}
	}
	s.disks[0].Set()

	s.disks[1].Set(faultfs.Fault{Ops: faultfs.Space, Error: syscall.ENOSPC})
	for i := range 20 {
		v := value{"full/" + strconv.Itoa(i), 1, 3 << 20}
		r, err := c.do(t.Context(), call{method: "PUT", path: "/one/" + v.key, stream: v.reader(), size: v.size})
		if err != nil || r.status != http.StatusOK && r.status != http.StatusInsufficientStorage {
			t.Errorf("PUT beside a full disk: got %v, %v, want 200 or 507", r, err)
		}
	}
	s.wantServing(1) // it is full, not sick
	if !n.running() {
		t.Error("the node has ended")
	}
}
