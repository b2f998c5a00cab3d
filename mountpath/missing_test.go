package mountpath

import (
	"context"
	"errors"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// move mounts what is at one place at another.
func move(t *testing.T, m *disk.Mem, from, to string) {
	t.Helper()
	if err := m.Rename(from, to); err != nil {
		t.Fatal(err)
	}
}

// wantServing checks which members are there, by their directories, and whether each serves.
func wantServing(t *testing.T, s *Set, want map[string]bool) {
	t.Helper()
	for _, p := range s.Paths() {
		serves, known := want[p.Dir]
		if !known || serves != (p.Err() == nil) || p.Err() != nil && !ais.IsKind(p.Err(), ais.Unavailable) {
			t.Errorf("mountpath %s: %v, want of all: serving %v", p.Dir, p.Err(), want)
		}
	}
	if len(s.Paths()) != len(want) {
		t.Errorf("%d mountpaths, want %v", len(s.Paths()), want)
	}
}

func TestStartWithoutAMember(t *testing.T) {
	m := newDisk(t)
	whole := mustOpen(t, options(m, "/d1", "/d2"))
	putVolume(t, m, "/d1")
	// Who is not named is looked for where it was.
	wantServing(t, mustOpen(t, options(m, "/d1")), map[string]bool{"/d1": true, "/d2": true})

	// Its disk is not mounted: the directory is there, and empty.
	move(t, m, "/d2", "/aside")
	makeDurable(t, m, "/d2")
	s := mustOpen(t, options(m, "/d1", "/d2"))
	wantServing(t, s, map[string]bool{"/d1": true, "/d2": false})
	if err := s.Paths()[1].Err(); !strings.Contains(err.Error(), "mounted?") {
		t.Errorf("the missing one: got %v, want a word about its disk", err)
	}
	if !slices.Equal(homes(s), homes(whole)) {
		t.Error("slots moved because a member is missing: the target is to say so")
	}
	if names, err := m.List("/d2"); err != nil || len(names) != 0 {
		t.Errorf("the place of the missing disk holds %v (%v), want it untouched", names, err)
	}
	if u := s.Usage(t.Context(), s.Paths()); u[0].Err != nil || u[0].Total == 0 || u[0].Sharing != 1 || u[1].Err == nil {
		t.Errorf("usage: got %+v, want figures of /d1 alone", u)
	}
	// It comes back at another place, and nobody had lost it.
	move(t, m, "/aside", "/d2b")
	wantServing(t, mustOpen(t, options(m, "/d1", "/d2b")), map[string]bool{"/d1": true, "/d2b": true})

	move(t, m, "/d1", "/e1")
	move(t, m, "/d2b", "/e2")
	wantRefused(t, options(m, "/elsewhere"), ais.Unavailable, "no mountpath of target", "/d1", "/d2b")
}

// A directory is no new disk while a member is missing: it may be the place of that one.
func TestEmptyDirectoryIsNoDisk(t *testing.T) {
	m := newDisk(t)
	first := mustOpen(t, options(m, "/d1", "/d2"))
	one, two := first.Paths()[0].ID, first.Paths()[1].ID
	// The first disk is mounted where the second was, and the second is not mounted.
	move(t, m, "/d2", "/aside")
	move(t, m, "/d1", "/d2")
	makeDurable(t, m, "/d1")
	s := mustOpen(t, options(m, "/d1", "/d2", "/d3"))
	if len(s.Paths()) != 2 || s.Paths()[0].ID != one || s.Paths()[0].Dir != "/d2" || s.Paths()[0].Err() != nil || s.Paths()[1].Err() == nil {
		t.Fatalf("got %d mountpaths, the first %s at %s: want the two known, and /d1 and /d3 left out", len(s.Paths()), s.Paths()[0].ID, s.Paths()[0].Dir)
	}
	// Both are there, and changed places.
	if err := m.Remove("/d1"); err != nil {
		t.Fatal(err)
	}
	move(t, m, "/aside", "/d1")
	s = mustOpen(t, options(m, "/d1", "/d2"))
	wantServing(t, s, map[string]bool{"/d1": true, "/d2": true})
	if p := s.Arrangement().Path(two); p == nil || p.Dir != "/d1" || !slices.Equal(homes(s), homes(first)) {
		t.Error("two disks that changed places: want each known by its identity, and slots where they were")
	}
	// Nobody is missing: a third is new. Where a disk was before nothing is made that was not named.
	move(t, m, "/d1", "/d9")
	wantServing(t, mustOpen(t, options(m, "/d9")), map[string]bool{"/d9": true, "/d2": true})
	wantServing(t, mustOpen(t, options(m, "/d3")), map[string]bool{"/d9": true, "/d2": true, "/d3": true})
}

func TestCopiesOfADisk(t *testing.T) {
	m := newDisk(t)
	mustOpen(t, options(m, "/d1", "/d2"))
	copyTo := func(dir string) {
		b, err := m.ReadFile("/d2/.ais/identity")
		makeDurable(t, m, dir+"/.ais")
		if err := errors.Join(err, m.WriteFileSync(dir+"/.ais/identity", b)); err != nil {
			t.Fatal(err)
		}
	}
	copyTo("/old")
	mustOpen(t, options(m, "/d1"))
	wantRefused(t, options(m, "/d1", "/old"), ais.Invalid, "/old", "old copy", "/d2")
	copyTo("/new") // as new as the other: the same disk by another name
	wantServing(t, mustOpen(t, options(m, "/d1", "/new")), map[string]bool{"/d1": true, "/new": true})
}

// A disk of somebody else in the place of a member is not that member, and keeps nobody from starting.
func TestForeignDiskInPlaceOfAMember(t *testing.T) {
	m := newDisk(t)
	mustOpen(t, options(m, "/d1", "/d2"))
	other := options(m, "/e1")
	other.Record, other.NewID = "/node/other.json", func() (uint64, error) { return 0xbb, nil }
	for range 5 {
		mustOpen(t, other) // it has had more lives than this target
	}
	move(t, m, "/d2", "/aside")
	move(t, m, "/e1", "/d2")
	before, err := m.ReadFile("/d2/.ais/identity")
	if err != nil {
		t.Fatal(err)
	}
	s := mustOpen(t, options(m, "/d1", "/d2"))
	wantServing(t, s, map[string]bool{"/d1": true, "/d2": false})
	if after, err := m.ReadFile("/d2/.ais/identity"); err != nil || string(after) != string(before) || s.Epoch() != 2 {
		t.Errorf("epoch %d (%v): want 2, and the disk of the other target as it was", s.Epoch(), err)
	}
}

// A new disk that does not work keeps nobody from starting who has served; the very first start says so.
func TestNewDiskIsOfNoUse(t *testing.T) {
	m := newDisk(t)
	broken := func(op disk.Op) error {
		if op.Kind.Changes() && strings.HasPrefix(op.Name, "/d2") {
			return syscall.EROFS
		}
		return nil
	}
	m.SetHook(broken)
	wantRefused(t, options(m, "/d1", "/d2"), ais.Unavailable, "/d2")
	wantRefused(t, options(m, "/d1", "/d2"), ais.Unavailable, "/d2")
	wantServing(t, mustOpen(t, options(m, "/d1")), map[string]bool{"/d1": true})
	wantServing(t, mustOpen(t, options(m, "/d1", "/d2")), map[string]bool{"/d1": true})
	m.SetHook(func(op disk.Op) error { // it can be made, and does not take its identity
		if op.Kind == disk.OpRename && strings.HasPrefix(op.Name, "/d2") {
			return syscall.EIO
		}
		return nil
	})
	wantServing(t, mustOpen(t, options(m, "/d1", "/d2")), map[string]bool{"/d1": true})
	m.SetHook(nil)
	wantServing(t, mustOpen(t, options(m, "/d1", "/d2")), map[string]bool{"/d1": true, "/d2": true})
}

// A mountpath that cannot take the new epoch is disabled; the others serve.
func TestMemberRefusesItsEpoch(t *testing.T) {
	m := newDisk(t)
	mustOpen(t, options(m, "/d1", "/d2"))
	m.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSync && strings.HasPrefix(op.Name, "/d2/") {
			return syscall.EIO
		}
		return nil
	})
	s := mustOpen(t, options(m, "/d1", "/d2"))
	wantServing(t, s, map[string]bool{"/d1": true, "/d2": false})
	if err := s.Paths()[1].Err(); !errors.Is(err, syscall.EIO) {
		t.Errorf("after EIO on /d2: got %v, want EIO", err)
	}
	m.SetHook(nil)
	if next := mustOpen(t, options(m, "/d1", "/d2")); next.Epoch() != 3 || next.Paths()[1].Err() != nil {
		t.Errorf("next start: epoch %d, /d2 %v, want 3, and it serves", next.Epoch(), next.Paths()[1].Err())
	}
	m.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSync && strings.HasPrefix(op.Name, "/d") {
			return syscall.EIO
		}
		return nil
	})
	wantRefused(t, options(m, "/d1", "/d2"), ais.Unavailable, "no mountpath")
}

// One that hangs is disabled after the patience.
func TestMemberHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newDisk(t)
		mustOpen(t, options(m, "/d1", "/d2"))
		release := make(chan struct{})
		hang := func(kind disk.OpKind) disk.Hook {
			return func(op disk.Op) error {
				if op.Kind == kind && strings.HasPrefix(op.Name, "/d2/") {
					<-release
				}
				return nil
			}
		}
		for _, kind := range []disk.OpKind{disk.OpSync, disk.OpList, disk.OpStat} {
			m.SetHook(hang(kind))
			began := time.Now()
			wantServing(t, mustOpen(t, options(m, "/d1", "/d2")), map[string]bool{"/d1": true, "/d2": false})
			if waited := time.Since(began); waited != 10*time.Second {
				t.Errorf("waited %v for a disk that hangs, want 10s", waited)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := Open(ctx, options(m, "/d1", "/d2")); !errors.Is(err, context.Canceled) {
			t.Errorf("open with a context that has ended: got %v, want context.Canceled", err)
		}
		close(release)
		synctest.Wait()
	})
}

// Two starts at once: the lock of any mountpath keeps the second from starting with the rest. A lock that the disk does not
// give is a fault of the disk.
func TestTwoStartsAtOnce(t *testing.T) {
	m := newDisk(t)
	o := options(m, "/d1", "/d2")
	o.Lock = m.Lock
	first := mustOpen(t, o)
	second := o
	second.Paths, second.Record = []string{"/d1"}, "/node/other.json"
	wantRefused(t, second, ais.Unavailable, "/d1")
	if err := first.locks["/d1"].Close(); err != nil { // it holds the other one only
		t.Fatal(err)
	}
	wantRefused(t, second, ais.Unavailable, "/d2")
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	m.SetHook(func(op disk.Op) error {
		if op.Name == "/d2/.ais/lock" {
			return syscall.EROFS
		}
		return nil
	})
	wantServing(t, mustOpen(t, o), map[string]bool{"/d1": true, "/d2": false})
}

func TestDamagedRecord(t *testing.T) {
	m := newDisk(t)
	first := mustOpen(t, options(m, "/d1", "/d2"))
	if err := m.Corrupt("/node/target.json", 60, 1); err != nil {
		t.Fatal(err)
	}
	wantRefused(t, options(m, "/e1"), ais.Corrupt, "target.json")
	again := mustOpen(t, options(m, "/d1"))
	wantServing(t, again, map[string]bool{"/d1": true, "/d2": true})
	if again.Target() != first.Target() || again.Epoch() != 2 {
		t.Errorf("got target %s in epoch %d, want %s in 2", again.Target(), again.Epoch(), first.Target())
	}
}

// A start gives up on a hung disk, and the process starts again. When the disk returns, both attempts reach its lock.
func TestStartOutwaitsItsOwnLateLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newDisk(t)
		o := options(m, "/d1")
		o.Lock = m.Lock
		if err := mustOpen(t, o).Close(); err != nil {
			t.Fatal(err)
		}
		late, err := m.Lock(lockName("/d1"))
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(100*time.Millisecond, func() { letGo(late) })
		wantServing(t, mustOpen(t, o), map[string]bool{"/d1": true})
	})
}
