package volume

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// placeRig is a store whose index may be in /a or /b of a second disk. Each life stores one more object.
type placeRig struct {
	*bench
	device  *disk.Mem
	objects int
	rebuilt bool // in the current life
	blamed  atomic.Bool
}

func newPlaceRig(t *testing.T) *placeRig {
	return &placeRig{bench: newBench(t, disk.NewMem(disk.Options{})), device: newIndexDisk(t)}
}

func newIndexDisk(t *testing.T) *disk.Mem {
	m := disk.NewMem(disk.Options{})
	if err := cmp.Or(makeDir(m, "/a"), makeDir(m, "/b")); err != nil {
		t.Fatal(err)
	}
	return m
}

func (r *placeRig) in(dir string) func(*Options) {
	return func(o *Options) {
		r.rebuilt = false
		o.Index = IndexDevice{FS: r.device, Dir: dir}
		o.Events = func(e Event) {
			if e.Kind == EventRebuilt {
				r.rebuilt = true
			}
			if strings.Contains(fmt.Sprint(e.Err), syscall.EIO.Error()) && !e.IndexDevice {
				r.blamed.Store(true)
			}
		}
	}
}

// begin opens the store, checks that nothing is lost, and stores another object.
func (r *placeRig) begin(change func(*Options)) {
	r.t.Helper()
	r.startWith(change)
	for i := range r.objects {
		r.want(fmt.Sprint(i), noise(uint64(i), 100))
	}
	r.put(fmt.Sprint(r.objects), noise(uint64(r.objects), 100))
	r.objects++
}

func (r *placeRig) life(dir string, wantSeparate, wantRebuilt bool) {
	r.t.Helper()
	r.begin(r.in(dir))
	r.exact()
	if got := r.s.Stats().IndexSeparate; got != wantSeparate || r.rebuilt != wantRebuilt {
		r.t.Errorf("index in %q: got separate %v and rebuilt %v, want %v and %v", dir, got, r.rebuilt, wantSeparate, wantRebuilt)
	}
	r.end()
}

func hasTables(on disk.FS, dir string) bool {
	names, _ := on.List(path.Join(dir, indexName))
	return strings.Contains(strings.Join(names, " "), ".sst")
}

const placeBelow = "/0000000000000002/0000000000000003"

func TestIndexMovesWithoutARebuild(t *testing.T) {
	r := newPlaceRig(t)
	for _, dir := range []string{"", "/a", "/a", "/b", "", "/b"} {
		r.life(dir, dir != "", false)
		got := [3]bool{hasTables(r.fs, "/mp/.ais"), hasTables(r.device, "/a"+placeBelow), hasTables(r.device, "/b"+placeBelow)}
		if want := [3]bool{dir == "", dir == "/a", dir == "/b"}; got != want {
			t.Errorf("index in %q: got tables on the mountpath, in /a and in /b %v, want %v", dir, got, want)
		}
	}
	if err := r.device.Rename("/b", "/mounted-elsewhere"); err != nil {
		t.Fatal(err)
	}
	r.life("/mounted-elsewhere", true, false)
}

func TestStaleSeparateIndexIsNotTrusted(t *testing.T) {
	for name, outdate := range map[string]func(*placeRig){
		"empty device": func(r *placeRig) { r.device = newIndexDisk(t) },
		"device restored from a copy": func(r *placeRig) {
			old := r.device.Clone()
			r.life("/a", true, false)
			r.device = old
		},
		"device copied while it ran": func(r *placeRig) {
			r.begin(r.in("/a"))
			old := r.device.Clone()
			r.end()
			r.device = old
		},
		"mountpath restored from a copy": func(r *placeRig) {
			old, objects := r.fs.(*disk.Mem).Clone(), r.objects
			r.life("/a", true, false)
			r.fs, r.objects = old, objects
		},
		"index of a twin": func(r *placeRig) {
			twin := newPlaceRig(t)
			twin.life("/a", true, false)
			r.device = twin.device
		},
		"link removed": func(r *placeRig) {
			if err := removeDir(r.fs, "/mp/.ais/index"); err != nil {
				t.Fatal(err)
			}
		},
		"a file beside the link, as an older release leaves it": func(r *placeRig) {
			if err := r.fs.WriteFileSync("/mp/.ais/index/LOCK", nil); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newPlaceRig(t)
			r.life("/a", true, false)
			outdate(r)
			r.life("/a", true, true)
			r.life("/a", true, false)
		})
	}
}

func TestIndexDeviceAwayAndBack(t *testing.T) {
	for _, dir := range []string{"/a", ""} { // with and without the setting
		r := newPlaceRig(t)
		r.life("/a", true, false)
		away := r.device
		r.device = disk.NewMem(disk.Options{})
		r.life(dir, false, true)
		r.device = away
		r.life("/a", true, false) // the mountpath's index replaces the stale one
	}
}

func TestFailedIndexDeviceFallsBackToTheMountpath(t *testing.T) {
	r := newPlaceRig(t)
	r.begin(r.in("/a"))
	r.device.SetHook(func(disk.Op) error { return syscall.EIO })
	if err := r.stop(); !IsIndexError(err) {
		t.Fatalf("got %v, want an error of the index", err)
	}
	r.begin(func(o *Options) { r.in("/a")(o); o.Rebuild = true }) // as the target reopens it
	if r.s.Stats().IndexSeparate || r.blamed.Load() {
		t.Errorf("got separate %v and the mountpath blamed %v, want neither", r.s.Stats().IndexSeparate, r.blamed.Load())
	}
	r.end()
}

func TestFullIndexDeviceKeepsTheIndexOnTheMountpath(t *testing.T) {
	r := newPlaceRig(t)
	r.life("", false, false)
	r.device.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpWrite {
			return syscall.ENOSPC
		}
		return nil
	})
	r.life("/a", false, false)
}

func TestOfflineOpenLeavesTheIndexWhereItIs(t *testing.T) {
	r := newPlaceRig(t)
	r.life("/a", true, false)
	stay := func(rebuild bool) func(*Options) {
		return func(o *Options) { r.in("")(o); o.Index.Stay, o.Rebuild = true, rebuild }
	}
	for _, rebuild := range []bool{false, true} {
		r.begin(stay(rebuild))
		if !r.s.Stats().IndexSeparate || r.rebuilt != rebuild {
			t.Errorf("rebuild %v: got separate %v, rebuilt %v", rebuild, r.s.Stats().IndexSeparate, r.rebuilt)
		}
		r.end()
	}
	r.device = newIndexDisk(t)
	o := r.options()
	stay(false)(&o)
	if _, err := Open(t.Context(), o); !ais.IsKind(err, ais.Unavailable) {
		t.Fatalf("without the device: got %v, want Unavailable", err)
	}
	r.begin(stay(true))
	r.end()
}

// The power fails before each change of a move. The next start may ask for either place.
func TestIndexMoveSurvivesPowerLoss(t *testing.T) {
	for _, move := range [][2]string{{"", "/a"}, {"/a", ""}, {"/a", "/b"}, {"/a", "/a"}} {
		r := newPlaceRig(t)
		r.life(move[0], move[0] != "", false)
		own := r.fs.(*disk.Mem)
		var states [][2]*disk.Mem
		placing := true
		capture := func(op disk.Op) error {
			if placing && op.Kind.Changes() {
				states = append(states, [2]*disk.Mem{own.Clone(), r.device.Clone()})
			}
			return nil
		}
		s := &Store{opt: r.options()}
		r.in(move[1])(&s.opt)
		own.SetHook(capture)
		r.device.SetHook(capture)
		err := s.placeIndex(t.Context())
		if placing = false; err != nil || len(states) < 5 {
			t.Fatalf("move %q: %v after %d changes", move, err, len(states))
		}
		for i, state := range states {
			rng, mode := rand.New(rand.NewPCG(1, uint64(i))), disk.CrashMode(i%3)
			next := newPlaceRig(t)
			next.epoch, next.objects = r.epoch, r.objects
			next.fs, next.device = state[0].Crash(rng, mode), state[1].Crash(rng, mode)
			next.begin(next.in(move[i%2]))
			next.exact()
			next.end()
		}
	}
}

func TestRemoveIndexesOfFormerMountpaths(t *testing.T) {
	r := newPlaceRig(t)
	r.life("/a", true, false)
	d := IndexDevice{FS: r.device, Dir: "/a"}
	if err := cmp.Or(d.RemoveOthers(2, []ais.MountpathID{3}), d.RemoveOthers(7, nil)); err != nil || !hasTables(r.device, "/a"+placeBelow) {
		t.Fatalf("the index of a member is gone (%v)", err)
	}
	if err := d.RemoveOthers(2, []ais.MountpathID{4}); err != nil {
		t.Fatal(err)
	}
	if names, err := r.device.List(path.Dir("/a" + placeBelow)); err != nil || len(names) > 0 {
		t.Errorf("got %v, %v, want nothing left", names, err)
	}
}
