//go:build linux

package minioserver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/test/prereq"
)

// rack is a machine whose disks are small filesystems that can be mounted at any of its mount points.
type rack struct {
	t       *testing.T
	root    string // has the mount points
	host    string // the root filesystem of a container's host, with a folder for each mount point
	disks   []string
	points  []string
	mounted []string
}

func newRack(t *testing.T, count int) *rack {
	prereq.Root(t, "to mount filesystems")
	r := &rack{t: t}
	r.root = r.newFilesystem()
	r.host = r.newFilesystem()
	for i := range count {
		name := fmt.Sprint("disk", i)
		r.disks = append(r.disks, r.newFilesystem())
		r.points = append(r.points, filepath.Join(r.root, name))
		r.must(errors.Join(os.Mkdir(r.points[i], 0o755), os.Mkdir(filepath.Join(r.host, name), 0o755)))
	}
	t.Cleanup(r.unmountAll)
	return r
}

func (r *rack) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rack) newFilesystem() string {
	dir := r.t.TempDir()
	r.must(unix.Mount("tmpfs", dir, "tmpfs", 0, "size=256m"))
	r.t.Cleanup(func() { r.must(unix.Unmount(dir, unix.MNT_DETACH)) })
	return dir
}

func (r *rack) mount(source, point string) {
	r.must(unix.Mount(source, point, "", unix.MS_BIND, ""))
	r.mounted = append(r.mounted, point)
}

func (r *rack) unmountAll() {
	for _, point := range r.mounted {
		r.must(unix.Unmount(point, unix.MNT_DETACH))
	}
	r.mounted = nil
}

// start takes the steps of a server's start that decide on its drives and write to them. It returns its cluster and the
// number of mountpaths in its set.
func (r *rack) start(line []string) (_ ais.ClusterID, members int, _ error) {
	ctx := r.t.Context()
	s, err := Translate(ctx, Input{Args: line, Root: r.root, Environ: []string{"HOME=" + r.root}})
	if err != nil {
		return 0, 0, err
	}
	if s.Mountpaths == nil {
		s.Mountpaths = places(s.Dir)[:1] // the node's default
	}
	log := slog.New(slog.DiscardHandler)
	dir, err := nodedir.Lock(nodedir.Config{Machine: &machine.Machine{FS: disk.OS(), Lock: mountpath.LockFile}, Path: s.Node["dir"],
		Roles: ais.RoleProxy | ais.RoleTarget, Mountpaths: s.Mountpaths, Log: log})
	if err != nil {
		return 0, 0, err
	}
	defer func() { r.must(dir.Close()) }()
	for _, step := range []func(context.Context) error{dir.LoadToStart, dir.Identify, dir.BeginEpoch} {
		if err := step(ctx); err != nil {
			return 0, 0, err
		}
	}
	provision.NewDrives(s.Plan.Drives, dir.Disks, func(ctx context.Context, path string) error {
		_, err := dir.Disks.AttachTo(ctx, path, mountpath.Main)
		return err
	}, log).Attach(ctx)
	return dir.Record.Cluster, len(dir.Disks.Paths()), nil
}

// wantUntouched fails if anything is stored below a mount point, while no disk is mounted.
func (r *rack) wantUntouched(story string) {
	r.t.Helper()
	for _, dir := range []string{r.root, r.host} {
		if written, err := filepath.Glob(dir + "/*/*"); len(written) > 0 || err != nil {
			r.t.Fatalf("%s: got %q, error %v, want nothing below an unmounted path", story, written, err)
		}
	}
}

// A store grows from some drives to four. Each start has its own order of the line and of the disks. A disk may be missing, and a
// container may then see a bind mount of the empty folder on its host.
func TestNothingIsWrittenBelowAnUnmountedPath(t *testing.T) {
	const count, stores, startsEach = 4, 20, 5
	prereq.Root(t, "to mount filesystems")
	served := 0
	for seed := range uint64(stores) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			r := newRack(t, count)
			mountAll := func() {
				for i, point := range r.points {
					r.mount(r.disks[i], point)
				}
			}
			mountAll()
			cluster, members, err := r.start(r.points[:1+random.IntN(count)])
			r.must(err)
			r.unmountAll()
			for range startsEach {
				story := r.mountAtRandom(random, members == count)
				line := slices.Clone(r.points)
				random.Shuffle(count, func(i, j int) { line[i], line[j] = line[j], line[i] })
				got, gotMembers, err := r.start(line)
				r.unmountAll()
				r.wantUntouched(story)
				if err == nil && got != cluster {
					t.Fatalf("%s: the start has founded a second cluster", story)
				}
				if err == nil {
					members = gotMembers
					served++
				}
			}
			mountAll()
			if got, members, err := r.start(r.points); got != cluster || members != count || err != nil {
				t.Errorf("with all disks: got cluster %s with %d mountpaths, error %v, want %s with %d", got, members, err, cluster, count)
			}
		})
	}
	if !t.Failed() && served < stores*startsEach/2 {
		t.Errorf("only %d starts have succeeded", served)
	}
}

// mountAtRandom returns what it has done. Nothing tells the bind mount of a new drive from a blank disk, so those need complete.
func (r *rack) mountAtRandom(random *rand.Rand, complete bool) string {
	order := []int{0, 1, 2, 3}
	if random.IntN(2) == 0 {
		order = random.Perm(len(r.disks))
	}
	var story []string
	for i, point := range r.points {
		switch fate := random.IntN(8); {
		case fate == 0:
			story = append(story, "missing")
		case fate == 1 && complete:
			r.mount(filepath.Join(r.host, filepath.Base(point)), point)
			story = append(story, "hidden")
		default:
			r.mount(r.disks[order[i]], point)
			story = append(story, fmt.Sprint("disk ", order[i]))
		}
	}
	return strings.Join(story, ", ")
}

func TestAFirstStartNeedsFilesystemsOfItsOwn(t *testing.T) {
	r := newRack(t, 2)
	for _, point := range r.points {
		r.mount(filepath.Join(r.host, filepath.Base(point)), point)
	}
	if _, _, err := r.start(r.points); err == nil || !strings.Contains(err.Error(), "same filesystem: are their disks mounted?") {
		t.Errorf("got %v, want a refusal", err)
	}
	r.unmountAll()
	r.wantUntouched("two bind mounts")
}

// The mount points are on a filesystem of their own, as with /srv/disk1 and a mounted /srv.
func TestAMountPointBelowAnotherFilesystemIsNoDrive(t *testing.T) {
	r := newRack(t, 2)
	old, added := filepath.Join(r.host, "disk0"), filepath.Join(r.host, "disk1")
	r.mount(r.disks[0], old)
	cluster, _, err := r.start([]string{old})
	r.must(err)
	r.unmountAll()

	r.mount(r.disks[1], added)
	if _, _, err := r.start([]string{old, added}); !ais.IsKind(err, ais.Unavailable) || !strings.Contains(err.Error(), sharedVariable) {
		t.Errorf("without the old disk: got %v, want a refusal that names %s", err, sharedVariable)
	}
	r.unmountAll()

	r.mount(r.disks[0], old)
	if _, members, err := r.start([]string{old, added}); members != 1 || err != nil {
		t.Errorf("without the new disk: got %d mountpaths, error %v, want 1", members, err)
	}
	r.unmountAll()
	r.wantUntouched("below another filesystem")

	r.mount(r.disks[0], old)
	r.mount(r.disks[1], added)
	folder := filepath.Join(added, "data")
	r.must(errors.Join(os.Mkdir(folder, 0o755), os.Mkdir(filepath.Join(added, "lost+found"), 0o700)))
	if got, members, err := r.start([]string{old, folder}); got != cluster || members != 2 || err != nil {
		t.Errorf("with a folder on the new disk: got cluster %s with %d mountpaths, error %v, want %s with 2", got, members, err, cluster)
	}
}

func TestALineMustNameTheOldDrive(t *testing.T) {
	r := newRack(t, 3)
	for i, point := range r.points {
		r.mount(r.disks[i], point)
	}
	_, _, err := r.start(r.points)
	r.must(err)
	for _, line := range [][]string{r.points[1:], r.points[2:]} {
		if _, _, err := r.start(line); err == nil || !strings.Contains(err.Error(), "add "+r.points[0]+" to the line") {
			t.Errorf("%s: got %v, want a refusal that names the first drive", line, err)
		}
	}
	if _, members, err := r.start(r.points[:1]); members != len(r.points) || err != nil {
		t.Errorf("a shorter line: got %d mountpaths, error %v, want all", members, err)
	}
}
