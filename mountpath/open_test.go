package mountpath

import (
	"errors"
	"io"
	"log/slog"
	"math"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const testCluster ais.ClusterID = 0xc1

// options are those of a target with these mountpaths on a memory disk, which is one filesystem.
func options(fsys disk.FS, paths ...string) Options {
	next := uint64(0)
	return Options{
		FS: fsys, Paths: paths, Record: "/node/target.json", Cluster: testCluster,
		Logger:                slog.New(slog.DiscardHandler),
		AllowSharedFilesystem: true,
		NewID:                 func() (uint64, error) { next++; return 0xa0 + next, nil },
	}
}

func newDisk(t *testing.T) *disk.Mem {
	t.Helper()
	m := disk.NewMem(disk.Options{})
	makeDurable(t, m, "/node")
	return m
}

func makeDurable(t *testing.T, fsys disk.FS, dir string) {
	t.Helper()
	if err := makeDir(fsys, dir); err != nil {
		t.Fatal(err)
	}
}

// homes are the mountpaths on which the slots lie.
func homes(s *Set) []ais.MountpathID {
	a := s.Arrangement()
	all := make([]ais.MountpathID, ais.Slots)
	for slot := range all {
		l := a.LayoutOf(ais.Slot(slot))
		all[slot] = l.Members[l.Order(ais.Slot(slot))[0]]
	}
	return all
}

func mustOpen(t *testing.T, o Options) *Set {
	t.Helper()
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatalf("open %v: %v", o.Paths, err)
	}
	return s
}

// wantRefused opens and wants an error of a kind whose message has all the words.
func wantRefused(t *testing.T, o Options, kind ais.Kind, words ...string) {
	t.Helper()
	s, err := Open(t.Context(), o)
	if err == nil {
		s.Close()
		t.Fatalf("open %v succeeded, want it refused with %q", o.Paths, words)
	}
	if ais.KindOf(err) != kind {
		t.Errorf("open %v: got kind %s (%v), want %s", o.Paths, ais.KindOf(err), err, kind)
	}
	for _, w := range words {
		if !strings.Contains(err.Error(), w) {
			t.Errorf("open %v: got error %q, want it to say %q", o.Paths, err, w)
		}
	}
}

// putVolume makes a mountpath hold data.
func putVolume(t *testing.T, fsys disk.FS, dir string) {
	t.Helper()
	makeDurable(t, fsys, dir+"/.ais/volumes")
	f, err := fsys.OpenFile(dir+"/.ais/volumes/0000010000000001.vol", disk.Create)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Close(), fsys.SyncDir(dir+"/.ais/volumes")); err != nil {
		t.Fatal(err)
	}
}

func TestFirstStartThenLaterStarts(t *testing.T) {
	m := newDisk(t)
	first := mustOpen(t, options(m, "/d1", "/d2"))
	if first.Epoch() != 1 || first.Cluster() != testCluster || first.Target() != 0xa1 {
		t.Errorf("first start: epoch %d, cluster %s, target %s, want 1, %s, 00000000000000a1", first.Epoch(), first.Cluster(), first.Target(), testCluster)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	putVolume(t, m, "/d2")
	// Another order, a slash more, other ids to draw: nothing of it may play a part.
	again := options(m, "/d2/", "/d1")
	again.NewID = func() (uint64, error) { t.Error("an id was drawn at the second start"); return 1, nil }
	second := mustOpen(t, again)
	if second.Epoch() != 2 || second.Target() != first.Target() {
		t.Errorf("second start: epoch %d, target %s, want 2, %s", second.Epoch(), second.Target(), first.Target())
	}
	for i, p := range second.Paths() {
		if q := first.Paths()[i]; p.ID != q.ID || p.Dir != q.Dir || p.Err() != nil || p.State() != Enabled {
			t.Errorf("mountpath %d: got %s %s (%v, %s), want %s %s, serving", i, p.ID, p.Dir, p.Err(), p.State(), q.ID, q.Dir)
		}
	}
	if !slices.Equal(homes(first), homes(second)) {
		t.Error("slots lie elsewhere after a restart")
	}
	if got := second.Paths()[1].Data(); got != "/d2/.ais" {
		t.Errorf("data directory: got %s, want /d2/.ais", got)
	}
}

func TestSlotsAreDealtEvenly(t *testing.T) {
	s := mustOpen(t, options(newDisk(t), "/d1", "/d2", "/d3"))
	counts := map[ais.MountpathID]int{}
	for _, home := range homes(s) {
		counts[home]++
	}
	for _, p := range s.Paths() {
		if n, want := counts[p.ID], ais.Slots/3.0; math.Abs(float64(n)-want) > 5*math.Sqrt(want) {
			t.Errorf("mountpath %s has %d slots, want about %.0f", p.Dir, n, want)
		}
	}
}

// A target that loses its directory is the same target again, by its mountpaths; so is one whose
// record is older than they are.
func TestRecordIsLost(t *testing.T) {
	m := newDisk(t)
	first := mustOpen(t, options(m, "/d1", "/d2"))
	old, err := m.ReadFile("/node/target.json")
	if err != nil {
		t.Fatal(err)
	}
	mustOpen(t, options(m, "/d1", "/d2"))
	if err := m.Remove("/node/target.json"); err != nil {
		t.Fatal(err)
	}
	third := mustOpen(t, options(m, "/d1", "/d2"))
	if third.Epoch() != 3 || third.Target() != first.Target() {
		t.Errorf("without a record: epoch %d, target %s, want 3, %s", third.Epoch(), third.Target(), first.Target())
	}
	if err := m.WriteFileSync("/node/target.json", old); err != nil {
		t.Fatal(err)
	}
	if fourth := mustOpen(t, options(m, "/d1", "/d2")); fourth.Epoch() != 4 {
		t.Errorf("with a record of epoch 1: epoch %d, want 4", fourth.Epoch())
	}
}

func TestRefusals(t *testing.T) {
	t.Run("another cluster", func(t *testing.T) {
		m := newDisk(t)
		mustOpen(t, options(m, "/d1"))
		o := options(m, "/d1")
		o.Cluster = 0xc2
		wantRefused(t, o, ais.Invalid, "target.json", "00000000000000c1", "00000000000000c2")
		o.Record = "/node/other.json"
		wantRefused(t, o, ais.Invalid, "/d1", "00000000000000c1", "00000000000000c2")
	})
	t.Run("another target", func(t *testing.T) {
		m := newDisk(t)
		mustOpen(t, options(m, "/d1"))
		other := options(m, "/e1")
		other.Record = "/node/other.json"
		other.NewID = func() (uint64, error) { return 0xbb, nil }
		mustOpen(t, other)
		wantRefused(t, options(m, "/d1", "/e1"), ais.Invalid, "/e1", "00000000000000bb", "00000000000000a1")
	})
	t.Run("given twice", func(t *testing.T) {
		m := newDisk(t)
		wantRefused(t, options(m, "/d1", "/x/../d1/"), ais.Invalid, "/d1", "twice")
		mustOpen(t, options(m, "/d1"))
		b, err := m.ReadFile("/d1/.ais/identity") // the same disk, mounted at two places
		makeDurable(t, m, "/d9/.ais")
		if err := errors.Join(err, m.WriteFileSync("/d9/.ais/identity", b)); err != nil {
			t.Fatal(err)
		}
		wantRefused(t, options(m, "/d1", "/d9"), ais.Invalid, "twice", "/d1", "/d9")
	})
	t.Run("relative, none, no cluster", func(t *testing.T) {
		m := newDisk(t)
		wantRefused(t, options(m, "d1"), ais.Invalid, "absolute")
		wantRefused(t, options(m), ais.Invalid, "no mountpath")
		o := options(m, "/d1")
		o.Cluster = 0
		wantRefused(t, o, ais.Invalid, "cluster")
	})
	t.Run("shared filesystem", func(t *testing.T) {
		m := newDisk(t)
		o := options(m, "/d1", "/d2")
		o.AllowSharedFilesystem = false
		wantRefused(t, o, ais.Invalid, "/d1", "/d2", "same filesystem")
		if _, err := m.Stat("/d1"); err == nil {
			t.Error("a refused start left a directory behind")
		}
	})
	t.Run("newer format", func(t *testing.T) {
		m := newDisk(t)
		mustOpen(t, options(m, "/d1"))
		if err := m.WriteFileSync("/d1/.ais/identity", []byte(`{"format": 7, "shape": "round"}`)); err != nil {
			t.Fatal(err)
		}
		wantRefused(t, options(m, "/d1"), ais.Invalid, "/d1", "format 7", "newer ais")
	})
	t.Run("damaged", func(t *testing.T) {
		m := newDisk(t)
		mustOpen(t, options(m, "/d1"))
		putVolume(t, m, "/d1") // whose header does not say whose it is
		if err := m.Corrupt("/d1/.ais/identity", 60, 1); err != nil {
			t.Fatal(err)
		}
		wantRefused(t, options(m, "/d1"), ais.Unavailable, "/d1", "identity")
		if err := m.Remove("/node/target.json"); err != nil {
			t.Fatal(err)
		}
		wantRefused(t, options(m, "/d1"), ais.Corrupt, "/d1", "identity")
	})
	t.Run("volumes without identity", func(t *testing.T) {
		m := newDisk(t)
		putVolume(t, m, "/d1")
		wantRefused(t, options(m, "/d1"), ais.Corrupt, "/d1", "volumes but no identity")
	})
	t.Run("no epoch is left", func(t *testing.T) {
		m := newDisk(t)
		mustOpen(t, options(m, "/d1"))
		b, err := m.ReadFile("/node/target.json")
		if err != nil {
			t.Fatal(err)
		}
		id, err := decodeIdentity(b)
		if err != nil {
			t.Fatal(err)
		}
		id.Epoch = ais.EpochMax
		if b, err = id.encode(); err != nil {
			t.Fatal(err)
		}
		if err := m.WriteFileSync("/node/target.json", b); err != nil {
			t.Fatal(err)
		}
		wantRefused(t, options(m, "/d1"), ais.Exhausted, "8388607")
	})
}

func TestOnRealDisk(t *testing.T) {
	dir := t.TempDir()
	o := options(disk.OS(), path.Join(dir, "d1"), path.Join(dir, "deep/er/d2"))
	o.Record = path.Join(dir, "target.json")
	o.Lock = LockFile
	o.NewID = nil
	s := mustOpen(t, o)
	wantRefused(t, o, ais.Unavailable, "this process")
	if u := s.Usage(t.Context(), s.Paths()); u[0].Err != nil || u[0].Total <= 0 || u[1].Sharing != 2 {
		t.Errorf("usage: got %+v, want figures, and two mountpaths sharing a filesystem", u)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	again := mustOpen(t, o)
	if again.Epoch() != 2 || !slices.Equal(homes(again), homes(s)) {
		t.Errorf("second start on a real disk: epoch %d, want 2, and slots where they were", again.Epoch())
	}
	if err := again.Close(); err != nil {
		t.Fatal(err)
	}
	o.AllowSharedFilesystem = false
	wantRefused(t, o, ais.Invalid, "same filesystem")
}

// The lock is the kernel's: while it is held a second start says by whom.
func TestLockNamesItsHolder(t *testing.T) {
	name := path.Join(t.TempDir(), "lock")
	lock, err := LockFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if err := disk.OS().WriteFileSync(name+".other", []byte("4711\n")); err != nil {
		t.Fatal(err)
	}
	_, err = LockFile(name)
	if !ais.IsKind(err, ais.Unavailable) || !strings.Contains(err.Error(), "this process") {
		t.Errorf("second lock: got %v, want Unavailable, held by this process", err)
	}
	f, ok := lock.(io.WriterAt)
	if !ok {
		t.Fatal("the lock is not a file")
	}
	if _, err := f.WriteAt([]byte("999999999\n"), 0); err != nil {
		t.Fatal(err)
	}
	if _, err = LockFile(name); err == nil || !strings.Contains(err.Error(), "process 999999999") {
		t.Errorf("lock held by another: got %v, want it to name process 999999999", err)
	}
	if err := lock.Close(); err != nil {
		t.Fatal(err)
	}
	if lock, err = LockFile(name); err != nil {
		t.Fatalf("lock after it was given back: %v", err)
	}
	lock.Close()
}
