package shard

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
)

// finishTogether has n shards arrive while a commit is in progress, and returns the results of their Finish.
func finishTogether(t *testing.T, f *Folder, n int, body []byte, ofNewSet bool, meanwhile func()) []error {
	f.committers[disktime.Client].turn <- struct{}{}
	errs := make([]error, n)
	var writers sync.WaitGroup
	for i := range n {
		w, err := f.CreateFor(space.Client, "a shard", nth(i), int64(len(body)))
		if err != nil || w.Write(body) != nil {
			t.Fatalf("cannot begin shard %d: %v", i, err)
		}
		if ofNewSet {
			w.OfNewSet()
		}
		writers.Go(func() { errs[i] = w.Finish(t.Context()) })
		synctest.Wait()
	}
	meanwhile()
	<-f.committers[disktime.Client].turn
	writers.Wait()
	return errs
}

func nth(i int) ais.VolumeID { return ais.MakeSetID(uint64(i), 2, 1).Volume(0) }

// durableFolder returns a folder that has one shard, and whose directories survive a crash.
func durableFolder(t *testing.T) (*disk.Mem, *Folder) {
	m := disk.NewMem(disk.Options{})
	f := openOn(t, m)
	write(t, f, nth(100), make([]byte, Align))
	if err := errors.Join(m.SyncDir("/"), m.SyncDir("/d")); err != nil {
		t.Fatal(err)
	}
	return m, f
}

// trace records the operations of a disk that move its head, a letter for each.
func trace(m *disk.Mem) *bytes.Buffer {
	letters := map[disk.OpKind]string{disk.OpPreallocate: "a", disk.OpWrite: "w", disk.OpSync: "s", disk.OpSyncDir: "s", disk.OpRead: "r", disk.OpRename: "n"}
	var mu sync.Mutex
	var seen bytes.Buffer
	m.SetHook(func(op disk.Op) error {
		mu.Lock()
		defer mu.Unlock()
		seen.WriteString(letters[op.Kind])
		return nil
	})
	return &seen
}

// Syncs with no change between them share one commit of the filesystem's journal.
func TestShardsThatFinishTogetherShareOnePass(t *testing.T) {
	for ofNewSet, want := range map[bool]string{
		false: "aaaa" + "wwwwwwww" + "ssss" + "rrrr" + "nnnn" + "s",
		true:  "aaaa" + "wwwwwwww" + "nnnn" + "sssss" + "rrrr",
	} {
		synctest.Test(t, func(t *testing.T) {
			m, f := durableFolder(t)
			seen := trace(m)
			if err := errors.Join(finishTogether(t, f, 4, make([]byte, 2<<20+Align), ofNewSet, func() {})...); err != nil {
				t.Fatal(err)
			}
			if seen.String() != want {
				t.Errorf("new set %t: got the operations %s, want %s", ofNewSet, seen, want)
			}
		})
	}
}

func TestGroupWaitsInProportionToItsSyncs(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct{ sync, other, want time.Duration }{
		"flash":          {ms, 50 * ms, 4 * ms},
		"hard disk":      {20 * ms, 50 * ms, 70 * ms},
		"stalled sender": {20 * ms, time.Hour, 80 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, f := durableFolder(t)
			m.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpSync {
					<-time.After(c.sync)
				}
				return nil
			})
			body := make([]byte, Align)
			write(t, f, nth(0), body)
			write(t, f, nth(1), body)
			other, err := f.CreateFor(space.Client, "a shard", nth(2), Align)
			if err != nil || other.Write(body) != nil {
				t.Fatalf("cannot begin the other shard: %v", err)
			}
			finished := make(chan error)
			time.AfterFunc(c.other, func() { finished <- other.Finish(t.Context()) })
			began := time.Now()
			write(t, f, nth(3), body)
			if got := time.Since(began); got != c.want {
				t.Errorf("%s: the shard took %v, want %v", name, got, c.want)
			}
			if err := <-finished; err != nil {
				t.Error(err)
			}
		})
	}
}

func TestLargeShardIsWrittenAndVerifiedInRuns(t *testing.T) {
	m, f := durableFolder(t)
	seen := trace(m)
	body := random(1, 2*clientRun+Align)
	write(t, f, nth(0), body)
	if want := "a" + "www" + "s" + "rrr" + "ns"; seen.String() != want {
		t.Errorf("got the operations %s, want %s", seen, want)
	}
	got := make([]byte, len(body))
	if err := f.ReadAt(nth(0), got, HeaderSize); err != nil || !bytes.Equal(got, body) {
		t.Errorf("got other bytes, or %v", err)
	}
}

func TestFailedRunFailsTheShardAndKeepsNothing(t *testing.T) {
	m, f := durableFolder(t)
	m.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpWrite && op.Off == 0 {
			return syscall.ENOSPC
		}
		return nil
	})
	err := tryWrite(t.Context(), f, nth(0), make([]byte, clientRun+crowdedRun))
	if held := f.collected[disktime.Client].Load(); !ais.IsKind(err, ais.Exhausted) || f.Taken(nth(0)) || held != 0 {
		t.Errorf("got %v with %d bytes held, want Exhausted and nothing left", err, held)
	}
}

func TestUnwrittenShardHoldsItsSpace(t *testing.T) {
	f := openOn(t, disk.NewMem(disk.Options{Capacity: 4 << 20}))
	w, err := f.CreateFor(space.Client, "a shard", nth(0), 2<<20)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Space().Refresh(); err != nil {
		t.Fatal(err)
	}
	if _, err := f.CreateFor(space.Client, "a shard", nth(1), 2<<20); !ais.IsKind(err, ais.Exhausted) {
		t.Errorf("beside the writer: got %v, want Exhausted", err)
	}
	w.Abort()
	write(t, f, nth(0), make([]byte, 2<<20))
}

func TestCrashAnywhereInAGroup(t *testing.T) {
	t.Run("copies", func(t *testing.T) { crashAnywhereInAGroup(t, false) })
	t.Run("new sets", func(t *testing.T) { crashAnywhereInAGroup(t, true) })
}

func crashAnywhereInAGroup(t *testing.T, ofNewSet bool) {
	synctest.Test(t, func(t *testing.T) {
		body := random(1, BlockSize+Align)
		for allowed, finished := int64(0), false; !finished; allowed++ {
			m, f := durableFolder(t)
			errs := finishTogether(t, f, 3, body, ofNewSet, func() {
				_, first := m.Ops()
				m.SetHook(func(op disk.Op) error {
					if op.Change > first+allowed {
						return syscall.EIO
					}
					return nil
				})
			})
			finished = errors.Join(errs...) == nil
			m.SetHook(nil)
			for seed, mode := range []disk.CrashMode{disk.LoseAll, disk.KeepAll, disk.Random, disk.Random, disk.Random} {
				rng := rand.New(rand.NewPCG(uint64(allowed), uint64(seed)))
				for _, left := range []*disk.Mem{m.Clone().Crash(rng, mode), m.Clone()} { // the power, or only the process
					found := openOn(t, left).List()
					after := openOn(t, left.Crash(rng, disk.LoseAll))
					for i, err := range errs {
						vouched := err == nil || !ofNewSet && slices.Contains(found, nth(i))
						if err := after.Verify(t.Context(), nth(i), nil); vouched && err != nil {
							t.Fatalf("crash %v after %d changes: shard %d was finished or found: %v", mode, allowed, i, err)
						}
					}
				}
			}
		}
	})
}

// Every release removes temporary files at a start.
func TestFinishedShardHasItsNameAfterAPowerLoss(t *testing.T) {
	for _, ofNewSet := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			m, f := durableFolder(t)
			body := random(1, 2*BlockSize)
			if err := finishTogether(t, f, 1, body, ofNewSet, func() {})[0]; err != nil {
				t.Fatal(err)
			}
			m = m.Crash(rand.New(rand.NewPCG(1, 1)), disk.LoseAll)
			if err := m.Corrupt(f.name(nth(0)), HeaderSize, 1); err != nil {
				t.Fatal(err)
			}
			got := make([]byte, BlockSize)
			if err := openOn(t, m).ReadAt(nth(0), got, HeaderSize+BlockSize); err != nil || !bytes.Equal(got, body[BlockSize:]) {
				t.Errorf("new set %t: the intact block has other bytes, or %v", ofNewSet, err)
			}
		})
	}
}

func TestRawReadOfAKnownShardSkipsTheHeader(t *testing.T) {
	m, f := durableFolder(t)
	seen := trace(m)
	if err := f.ReadAs(disktime.Client, nth(100), [][]byte{make([]byte, 100)}, HeaderSize, false); err != nil || seen.String() != "r" {
		t.Errorf("got %v and the operations %s, want one read", err, seen)
	}
}

func TestLoadsOfAColdShard(t *testing.T) {
	const size = 16 << 20
	for _, c := range []struct {
		name         string
		class        disktime.Class
		read, stride int64
		loads        int
		longest      int64
	}{
		{"download", disktime.Client, 512 << 10, 512 << 10, 5, aheadMax + 512<<10},
		{"repair", disktime.Repair, 1 << 20, 1 << 20, 2, HeaderSize + backgroundRun},
		{"scattered small objects", disktime.Client, 100 << 10, 1 << 20, 0, 0},
		{"scattered ranges", disktime.Client, 256 << 10, 4 << 20, 4, HeaderSize + 1<<20},
	} {
		var a readAhead
		var loads int
		var longest int64
		for off := int64(HeaderSize); off < size; off += c.stride {
			wanted, _ := a.plan(c.class, disk.Range{Off: off, Size: c.read})
			if wanted.Size > 0 && off+c.read > a.loaded.Off+a.loaded.Size {
				a.loaded = wanted
				longest = max(longest, wanted.Size)
				loads++
			}
		}
		if loads != c.loads || longest != c.longest {
			t.Errorf("%s: got %d loads of up to %d bytes, want %d of up to %d", c.name, loads, longest, c.loads, c.longest)
		}
	}
}
