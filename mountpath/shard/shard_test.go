package shard

import (
	"bytes"
	"context"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
)

const testDir = "/d/.ais"

func options(m disk.FS) Options {
	account := space.New(m, testDir)
	account.SetReserve(func(int64) int64 { return 1 << 20 })
	return Options{FS: m, Dir: testDir, Cluster: 9, Space: account}
}

func openOn(t testing.TB, m disk.FS) *Folder {
	t.Helper()
	if err := m.MkdirAll(testDir); err != nil {
		t.Fatal(err)
	}
	f, err := Open(options(m))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// random is a body of a shard.
func random(seed uint64, size int) []byte {
	rng := rand.New(rand.NewPCG(seed, 0))
	b := make([]byte, size)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

func tryWrite(ctx context.Context, f *Folder, v ais.VolumeID, body []byte) error {
	w, err := f.CreateFor(space.Client, "a shard", v, int64(len(body)))
	if err != nil {
		return err
	}
	defer w.Abort()
	for rest := range slices.Chunk(body, 2*BlockSize) {
		if err := w.Write(rest); err != nil {
			return err
		}
	}
	return w.Finish(ctx)
}

func write(t testing.TB, f *Folder, v ais.VolumeID, body []byte) {
	t.Helper()
	if err := tryWrite(t.Context(), f, v, body); err != nil {
		t.Fatal(err)
	}
}

func TestRangesAreWhatWasWritten(t *testing.T) {
	f := openOn(t, disk.NewMem(disk.Options{}))
	v := ais.MakeSetID(1, 2, 1).Volume(0)
	body := random(1, 40*BlockSize+3*Align) // more than hashesAtOnce
	write(t, f, v, body)
	rng := rand.New(rand.NewPCG(2, 0))
	check := func(off, n int) {
		t.Helper()
		p := make([]byte, n)
		if err := f.ReadAt(v, p, int64(HeaderSize+off)); err != nil || !bytes.Equal(p, body[off:off+n]) {
			t.Fatalf("%d bytes at %d: %v, or others", n, off, err)
		}
	}
	check(0, len(body))
	check(len(body)-1, 1)
	check(len(body), 0)
	for range 300 {
		off := rng.IntN(len(body))
		check(off, rng.IntN(min(len(body)-off, 1<<(3+rng.IntN(20))))+1)
	}
	for _, bad := range [][2]int{{-1, 1}, {len(body), 1}, {0, len(body) + 1}} {
		if err := f.ReadAt(v, make([]byte, bad[1]), int64(HeaderSize+bad[0])); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%d bytes at %d: %v, want Invalid", bad[1], bad[0], err)
		}
	}
	if err := f.ReadAt(v+1, make([]byte, 1), HeaderSize); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("a shard that is not here: %v, want NotFound", err)
	}
}

// TestFlippedBitsAreNeverServed flips a bit in each part of a file.
func TestFlippedBitsAreNeverServed(t *testing.T) {
	v := ais.MakeSetID(1, 2, 1).Volume(0)
	body := random(1, 2*BlockSize+Align)
	for _, at := range []int64{0, 33, HeaderSize - 1, HeaderSize, HeaderSize + 70000, HeaderSize + 2*BlockSize + 5,
		HeaderSize + 2*BlockSize + Align, HeaderSize + 2*BlockSize + Align + 23, HeaderSize + 2*BlockSize + Align + 3*8, HeaderSize + 2*BlockSize + Align + 3*8 + 23} {
		m := disk.NewMem(disk.Options{})
		write(t, openOn(t, m), v, body)
		if err := m.Corrupt(testDir+"/shards/"+v.String()+".shard", at, 0x10); err != nil {
			t.Fatal(err)
		}
		f := openOn(t, m)
		served := 0
		for off := 0; off < len(body); off += Align {
			p := make([]byte, Align)
			switch err := f.ReadAt(v, p, int64(HeaderSize+off)); {
			case err == nil && !bytes.Equal(p, body[off:off+Align]):
				t.Fatalf("a bit flipped at %d: wrong bytes at %d", at, off)
			case err == nil:
				served++
			case !ais.IsKind(err, ais.Corrupt):
				t.Fatalf("a bit flipped at %d: %v, want Corrupt", at, err)
			}
		}
		if at < HeaderSize && (served != len(body)/Align || !f.Damaged(v)) {
			t.Errorf("a bit flipped at %d, in the header: %d blocks are served, damaged %v", at, served, f.Damaged(v))
		}
		if served == 0 {
			t.Errorf("a bit flipped at %d: no other block is served", at)
		}
		if err := f.Verify(t.Context(), v, nil); !ais.IsKind(err, ais.Corrupt) || !f.Damaged(v) {
			t.Errorf("a bit flipped at %d: verified as %v, damaged %v", at, err, f.Damaged(v))
		}
		write(t, f, v, body) // over the damaged one
		if err := f.Verify(t.Context(), v, nil); err != nil || f.Damaged(v) {
			t.Errorf("written anew: %v, damaged %v", err, f.Damaged(v))
		}
		if err := tryWrite(t.Context(), f, v, body); !ais.IsKind(err, ais.Exists) {
			t.Errorf("written over a good one: %v, want Exists", err)
		}
	}
}

// TestCrashAnywhere crashes at each change of the disk while a shard is written, another is written over a damaged one, and a third removed.
func TestCrashAnywhere(t *testing.T) {
	set := ais.MakeSetID(1, 2, 1)
	fresh, damaged, gone := set.Volume(0), set.Volume(1), set.Volume(2)
	body := random(1, BlockSize+Align)
	work := func(f *Folder) (done []ais.VolumeID) {
		for _, v := range []ais.VolumeID{fresh, damaged} {
			if err := tryWrite(t.Context(), f, v, body); err != nil {
				return done
			}
			done = append(done, v)
		}
		if f.Remove(gone) == nil {
			done = append(done, gone)
		}
		return done
	}
	begin := func() (*disk.Mem, *Folder) {
		m := disk.NewMem(disk.Options{})
		f := openOn(t, m)
		if err := m.SyncDir("/"); err != nil {
			t.Fatal(err)
		}
		if err := m.SyncDir("/d"); err != nil {
			t.Fatal(err)
		}
		write(t, f, damaged, body)
		write(t, f, gone, body)
		if err := m.Corrupt(testDir+"/shards/"+damaged.String()+".shard", HeaderSize, 1); err != nil {
			t.Fatal(err)
		}
		if err := f.Verify(t.Context(), damaged, nil); err == nil {
			t.Fatal("the damage is not seen")
		}
		return m, f
	}
	m, f := begin()
	_, first := m.Ops()
	if n := len(work(f)); n != 3 {
		t.Fatalf("%d of 3 were done", n)
	}
	_, last := m.Ops()
	if last-first < 10 {
		t.Fatalf("only %d changes", last-first)
	}
	for change := first + 1; change <= last; change++ {
		for _, mode := range []disk.CrashMode{disk.LoseAll, disk.KeepAll, disk.Random} {
			m, f := begin()
			var left *disk.Mem
			m.SetHook(func(op disk.Op) error {
				if op.Change == change {
					left = m.Clone().Crash(rand.New(rand.NewPCG(uint64(change), 0)), mode)
				}
				if op.Change >= change {
					return syscall.EIO
				}
				return nil
			})
			done := work(f)
			m.SetHook(nil)
			after, err := Open(options(left))
			if err != nil {
				t.Fatal(err)
			}
			for _, v := range after.List() {
				err := after.Verify(t.Context(), v, nil)
				if old := v == damaged && !slices.Contains(done, v); err != nil && !old {
					t.Fatalf("crash %v at change %d: %s: %v", mode, change, v, err)
				}
			}
			for _, v := range done {
				if v != gone && !after.Has(v) {
					t.Fatalf("crash %v at change %d: %s was finished, and is lost", mode, change, v)
				}
			}
			names, err := left.List(testDir + "/shards")
			if err != nil || len(names) != len(after.List()) {
				t.Fatalf("crash %v at change %d: %v are left, %v; want %d files", mode, change, names, err, len(after.List()))
			}
		}
	}
}

func TestReserveIsLeftFree(t *testing.T) {
	m := disk.NewMem(disk.Options{Capacity: 4 << 20})
	f := openOn(t, m)
	set := ais.MakeSetID(1, 2, 1)
	write(t, f, set.Volume(0), random(1, 2<<20))
	if err := tryWrite(t.Context(), f, set.Volume(1), random(1, 2<<20)); !ais.IsKind(err, ais.Exhausted) {
		t.Errorf("a shard into the reserve: %v, want Exhausted", err)
	}
	write(t, f, set.Volume(1), random(2, 1<<19))
	f.Space().SetReserve(func(int64) int64 { return 0 })
	m.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpWrite && op.Off > HeaderSize {
			return syscall.ENOSPC
		}
		return nil
	})
	if err := tryWrite(t.Context(), f, set.Volume(2), random(1, 1<<19)); !ais.IsKind(err, ais.Exhausted) {
		t.Errorf("a full disk: %v, want Exhausted", err)
	}
	if names, err := m.List(testDir + "/shards"); err != nil || len(names) != 2 {
		t.Errorf("%v, %v are left; want two shards", names, err)
	}
}

// TestManyFiles reads more shards than may be open at once, by several goroutines.
func TestManyFiles(t *testing.T) {
	f := openOn(t, disk.NewMem(disk.Options{}))
	body := random(1, Align)
	for i := range uint64(filesOpen + 50) {
		write(t, f, ais.MakeSetID(i, 1, 1).Volume(0), body)
	}
	all := f.List()
	failed := make(chan error, 4)
	for g := range 4 {
		go func() {
			rng := rand.New(rand.NewPCG(uint64(g), 0))
			var err error
			for i := 0; i < 2000 && err == nil; i++ {
				p := make([]byte, 64)
				if err = f.ReadAt(all[rng.IntN(len(all))], p, HeaderSize+128); err == nil && !bytes.Equal(p, body[128:192]) {
					err = ais.Errorf(ais.Corrupt, "wrong bytes")
				}
			}
			failed <- err
		}()
	}
	for range 4 {
		if err := <-failed; err != nil {
			t.Error(err)
		}
	}
	if len(f.open) > filesOpen {
		t.Errorf("%d files are open, want at most %d", len(f.open), filesOpen)
	}
	f.Close()
	if len(f.open) != 0 {
		t.Errorf("%d files are open after Close", len(f.open))
	}
}

func TestOpenFilesFollowTheBudget(t *testing.T) {
	f := openOn(t, disk.NewMem(disk.Options{}))
	f.opt.OpenFiles = func() int { return 2 }
	for i := range uint64(5) {
		v := ais.MakeSetID(i, 1, 1).Volume(0)
		write(t, f, v, random(1, Align))
		if err := f.ReadAt(v, make([]byte, 1), HeaderSize); err != nil || len(f.open) > 2 {
			t.Errorf("%v with %d open files, want at most 2", err, len(f.open))
		}
	}
}

// Taken reports whether a shard is here, or is being written or removed.
func (f *Folder) Taken(v ais.VolumeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, busy := f.busy[v]
	_, here := f.index.get(v)
	return busy || here
}

// ReadAt is a verified read of a client.
func (f *Folder) ReadAt(v ais.VolumeID, p []byte, off int64) error {
	return f.ReadAs(disktime.Client, v, [][]byte{p}, off, true)
}
