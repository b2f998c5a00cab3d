package space

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const mib = 1 << 20

// newAccount returns the account of an empty disk of 64 MiB with a reserve of 8.
func newAccount(t *testing.T, all *Accounts, m *disk.Mem) *Account {
	t.Helper()
	a := all.Open(m, "/", "one")
	a.SetReserve(func(total int64) int64 { return total / 8 })
	must(t, a.Refresh())
	return a
}

func newDisk() *disk.Mem { return disk.NewMem(disk.Options{Capacity: 64 * mib}) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func occupy(t *testing.T, m *disk.Mem, name string, bytes int64) {
	t.Helper()
	f, err := m.OpenFile(name, disk.Create)
	must(t, err)
	must(t, errors.Join(f.Preallocate(0, bytes), f.Close()))
}

func TestEachPriorityLeavesRoomForTheNext(t *testing.T) {
	a := newAccount(t, new(Accounts), newDisk())
	for p, room := range []int64{Client: 56 * mib, Restore: 2 * mib, Reclaim: 6*mib - mib/4} {
		_, err := a.Reserve(Priority(p), room+1, "a test")
		if s, ok := errors.AsType[*Shortage](err); !ok || !ais.IsKind(err, ais.Exhausted) || s.Who != "a test" || s.Need != room+1 || s.Room != room || s.Disk != "/" {
			t.Fatalf("priority %d: got %v, want a shortage with %d bytes of room", p, err, room)
		}
		_, err = a.Reserve(Priority(p), room, "a test")
		must(t, err)
	}
	_, err := a.Reserve(System, 64*mib, "a delete")
	must(t, err)
}

func TestReservationCountsOnceOnASharedFilesystem(t *testing.T) {
	all, m := new(Accounts), newDisk()
	a, b := newAccount(t, all, m), newAccount(t, all, m)
	want := func(when string, room int64) {
		t.Helper()
		before := b.Room(Client)
		if must(t, b.Refresh()); before > room || b.Room(Client) != room {
			t.Fatalf("%s: room for %d bytes, and after a refresh for %d, want %d", when, before, b.Room(Client), room)
		}
	}
	r, err := a.Reserve(Client, 40*mib, "a test")
	must(t, err)
	want("reserved", 16*mib)
	occupy(t, m, "/a", 10*mib)
	r.Written(10 * mib)
	want("partly written", 16*mib)
	r.Release()
	r.Release()
	want("released", 46*mib)
}

func TestConcurrentWritersDoNotOverbook(t *testing.T) {
	a := newAccount(t, new(Accounts), newDisk())
	var granted atomic.Int64
	var writers sync.WaitGroup
	for range 100 {
		writers.Go(func() {
			if _, err := a.Reserve(Client, mib, "a write"); err == nil {
				granted.Add(1)
			}
		})
	}
	if writers.Wait(); granted.Load() != 56 {
		t.Fatalf("%d MiB were granted, want 56", granted.Load())
	}
}

func TestWaitingWorkIsListedUntilItFits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newDisk()
		a := newAccount(t, new(Accounts), m)
		occupy(t, m, "/other", 60*mib)
		must(t, a.Refresh())
		refuse := func(p Priority, who string) {
			if _, err := a.Reserve(p, mib, who); !ais.IsKind(err, ais.Exhausted) {
				t.Fatalf("%s: got %v, want kind Exhausted", who, err)
			}
		}
		refuse(Client, "an import") // which gives up
		for range 4 {
			<-time.After(shortageKept / 2)
			refuse(Restore, "a backfill")
		}
		if got := a.Shortages(); len(got) != 1 || got[0].Who != "a backfill" {
			t.Fatalf("got the shortages %v, want that of the backfill", got)
		}
		must(t, m.Remove("/other"))
		must(t, a.Refresh())
		_, err := a.Reserve(Restore, mib, "a backfill")
		if must(t, err); len(a.Shortages()) > 0 {
			t.Fatalf("got the shortages %v, want none", a.Shortages())
		}
	})
}

func TestSmallWriteAllocatesNothing(t *testing.T) {
	a := newAccount(t, new(Accounts), newDisk())
	if n := testing.AllocsPerRun(100, func() {
		r, _ := a.Reserve(Client, 100, "a write")
		r.Release()
	}); n > 0 {
		t.Fatalf("%v allocations", n)
	}
}

func TestRepairLeavesRoomToClients(t *testing.T) {
	a := newAccount(t, new(Accounts), newDisk())
	a.SetRepairing(true)
	_, err := a.Reserve(Restore, a.Room(Restore), "a backfill")
	must(t, err)
	if got := a.Room(Client); got != 2*mib {
		t.Errorf("after all that a repair may write, clients have %d bytes, want 2 MiB", got)
	}
}
