package precopy

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
)

func TestSyncsAreRare(t *testing.T) {
	const totalBytes = 40 << 20
	for _, size := range []int{smallBytes, 1 << 20} {
		withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
			from.put(0, totalBytes/size, size)
			to.take(disk.OpSync)
			from.copyTo(testSlots, to)
			// Each of up to two volumes takes two commits, its header, and a list of the volumes.
			if syncs := len(to.take(disk.OpSync)); syncs > 8 || from.pages > 12 || to.equalSlots(from.testDisk) != testSlots {
				t.Errorf("objects of %d bytes: %d slots took %d syncs and %d pages, want all with at most 8 and 12",
					size, to.equalSlots(from.testDisk), syncs, from.pages)
			}
		})
	}
}

func TestWantedRecordsAreReadOnceAndInOrder(t *testing.T) {
	withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
		from.put(0, 96, smallBytes)
		from.restart() // leaves a volume without a table
		from.put(96, 96, smallBytes)
		must(t, from.Store.SealOpen(t.Context(), false))
		from.put(192, 96, smallBytes)
		from.take(disk.OpRead)
		other := newDisk(t, 0)
		from.copyTo(testSlots/2, to, other)
		reads := slices.DeleteFunc(from.take(disk.OpRead), func(op disk.Op) bool { return op.Len/smallBytes != 1 })
		inOrder := slices.IsSortedFunc(reads, func(a, b disk.Op) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Off, b.Off)) })
		if len(reads) != 144 || !inOrder {
			t.Errorf("got %d reads of records (in order: %v), want 144 in order", len(reads), inOrder)
		}
		if to.equalSlots(from.testDisk) != 2 || other.equalSlots(from.testDisk) != 2 {
			t.Error("a disk lacks one of its two slots")
		}
	})
}

func TestNothingIsSentAgainAfterARestart(t *testing.T) {
	const totalBytes = 32 << 20
	for _, size := range []int{smallBytes, 1 << 20} {
		withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
			from.put(0, totalBytes/size, size)
			from.before = func() error {
				if from.sentBytes > totalBytes/4 {
					return errors.New("the source is gone")
				}
				return nil
			}
			if got := from.copyTo(testSlots/2, to); got != testSlots/2 {
				t.Fatalf("got %d unfinished slots, want %d", got, testSlots/2)
			}
			if from.advanced == 0 || from.advanced >= testSlots/2 {
				t.Errorf("a part of %d slots is reported as %d", testSlots/2, from.advanced)
			}
			from.before = nil
			from.restart()
			to.restart()
			from.copyTo(testSlots, to) // a new map has added slots
			if got := to.equalSlots(from.testDisk); got != testSlots || from.sentBytes > totalBytes+totalBytes/100 {
				t.Errorf("objects of %d bytes: %d slots took %d bytes, want all with %d", size, got, from.sentBytes, totalBytes)
			}
			if shown := ShownDone(0, from.advanced, testSlots); shown != testSlots-1 {
				t.Errorf("%d slots that are copied but not verified are shown as %d", testSlots, shown)
			}
		})
	}
}

func TestAFewMissedWritesCauseNoWalk(t *testing.T) {
	withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
		from.put(0, 80, 10)
		from.copyTo(testSlots, to)
		to.Progress.Keep(nil)
		from.put(80, 8, 10)
		from.pages = 0
		if unfinished := from.copyTo(testSlots, to); unfinished != 0 || from.pages != 0 {
			t.Errorf("got %d pages and %d unfinished slots, want none", from.pages, unfinished)
		}
	})
}

func TestASmallDiskGetsWholeSlots(t *testing.T) {
	withDisks(t, func(t *testing.T, from *testSource, _ *testDisk) {
		from.put(0, 320, smallBytes)
		to := newDisk(t, 24<<20)
		unfinished := from.copyTo(testSlots, to)
		if whole := to.equalSlots(from.testDisk); whole == 0 || unfinished == 0 || whole+unfinished != testSlots {
			t.Errorf("got %d whole and %d unfinished slots, want some of each and no others", whole, unfinished)
		}
	})
}

func TestAFailedSyncIsCopiedAgainAndStopsNoOtherDisk(t *testing.T) {
	withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
		from.put(0, 16, smallBytes)
		failing := newDisk(t, 0)
		failing.mem.SetHook(func(write disk.Op) error {
			if write.Kind == disk.OpWrite && write.Len > smallBytes {
				failing.mem.SetHook(func(op disk.Op) error {
					if op.Kind == disk.OpSync && op.Name == write.Name {
						return syscall.EIO
					}
					return nil
				})
			}
			return nil
		})
		if got := from.copyTo(4, to, failing); got != 2 || to.equalSlots(from.testDisk) != 2 || len(failing.Store.HeldSlots()) != 0 {
			t.Fatalf("got %d unfinished slots, want the two of the failing disk, without records", got)
		}
		if got := from.copyTo(4, to, failing); got != 0 || failing.equalSlots(from.testDisk) != 2 {
			t.Errorf("the second copy has left %d slots unfinished, or has skipped records", got)
		}
	})
}

// A hung disk may still complete a write after its store was abandoned. It must not store another request's bytes.
func TestALateWriteDoesNotReadAReusedPage(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a pool then returns the buffer that it got last
	withDisks(t, func(t *testing.T, from *testSource, to *testDisk) {
		from.put(0, 1, smallBytes)
		resume := make(chan struct{})
		hung := make(chan string, 1)
		to.mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpWrite && path.Ext(op.Name) == ".vol" && op.Len > smallBytes {
				hung <- op.Name
				to.Store.Abandon(errors.New("the disk hangs"))
				<-resume
			}
			return nil
		})
		if from.copyTo(1, to) != 1 {
			t.Error("a copy to a hung disk has finished")
		}
		clear(bufpool.Get(smallBytes))
		close(resume)
		synctest.Wait()
		if content, err := to.mem.ReadFile(<-hung); !bytes.Contains(content, payload(smallBytes)) {
			t.Errorf("the disk has stored other bytes than the payload: %v", err)
		}
	})
}

func TestMalformedMessagesAreRefused(t *testing.T) {
	withDisks(t, func(t *testing.T, from *testSource, _ *testDisk) {
		for i, q := range []Read{{}, {Bytes: 1, Extents: make([]extentID, pageExtents+1)}, {Bytes: 1, Slots: [][]byte{{0xff}}}} {
			if _, err := from.ReadPage(t.Context(), 1, q); !ais.IsKind(err, ais.Invalid) {
				t.Errorf("request %d: got %v, want Invalid", i, err)
			}
		}
		encoded, err := (&Page{Extents: [][]byte{payload(10)}}).MarshalMsg(nil)
		must(t, err)
		for size := range encoded {
			if _, err := new(Page).UnmarshalMsg(encoded[:size]); err == nil {
				t.Errorf("a page that was cut to %d bytes was decoded", size)
			}
		}
	})
}
