package space

import (
	"errors"
	"fmt"
	"log/slog"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
)

func diskFree(t *testing.T, m *disk.Mem) int64 {
	t.Helper()
	u, err := m.Usage("/")
	must(t, err)
	return u.Free
}

func TestBallastCountsAsFreeAndGoesToReclaim(t *testing.T) {
	m := newDisk()
	a := newAccount(t, new(Accounts), m)
	if must(t, a.Tend(0)); diskFree(t, m) != 63*mib || a.Free() != 64*mib {
		t.Fatalf("%d bytes are free on the disk and %d in the account, want 63 and 64 MiB", diskFree(t, m), a.Free())
	}
	occupy(t, m, "/other", 63*mib)
	must(t, a.Tend(0))
	r, err := a.Reserve(Reclaim, mib/2, "a vacuum")
	if must(t, err); diskFree(t, m) != mib/2 {
		t.Fatalf("%d bytes are free on the disk, want those that were reserved", diskFree(t, m))
	}
	r.Release()
	must(t, m.Remove("/other"))
	if must(t, a.Tend(0)); diskFree(t, m) != 63*mib {
		t.Fatalf("%d bytes are free on the disk, want the ballast complete again", diskFree(t, m))
	}
}

func TestGuardUsesTheBallastAndThenWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, stop := newDisk(), make(chan struct{})
		must(t, newAccount(t, new(Accounts), m).Tend(0))
		occupy(t, m, "/other", 63*mib)
		files := New(m, "/").Guard(m, "a log", slog.New(slog.DiscardHandler), stop) // as after a restart
		must(t, files.WriteFileSync("/small", make([]byte, mib/2)))
		done := make(chan error)
		go func() { done <- files.WriteFileSync("/large", make([]byte, mib-startBytes)) }()
		<-time.After(time.Hour)
		must(t, m.Remove("/small"))
		must(t, <-done)
		close(stop)
		if err := files.WriteFileSync("/last", []byte{1}); !disk.IsFull(err) {
			t.Fatalf("after the stop: got %v, want a lack of space", err)
		}
	})
}

func TestAWriteGetsOnlyWhatItLacks(t *testing.T) {
	m := newDisk()
	a := newAccount(t, new(Accounts), m)
	must(t, a.Tend(0))
	files := a.Cushion(m)
	for i := range 100 { // the ballast has 16 files
		occupy(t, m, fmt.Sprint("/other", i), diskFree(t, m))
		must(t, files.WriteFileSync(fmt.Sprint("/small", i), []byte{1}))
		must(t, m.Remove(fmt.Sprint("/small", i)))
	}
	if must(t, a.Refresh()); a.Free() != mib-99*disk.Alignment {
		t.Fatalf("%d bytes are left, want all but a block for each write", a.Free())
	}
	must(t, m.Remove("/other0"))
	if must(t, a.Tend(0)); a.ballastBytes() != mib {
		t.Fatalf("the ballast has %d bytes, want it complete again", a.ballastBytes())
	}
}

// A quota, or the lack of inodes, does not show in the free bytes.
func TestRefusalsWithFreeBytesCountAsFull(t *testing.T) {
	for _, errno := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT} {
		synctest.Test(t, func(t *testing.T) {
			m := newDisk()
			a := newAccount(t, new(Accounts), m)
			must(t, a.Tend(0))
			m.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpCreate {
					return errno
				}
				return nil
			})
			done := make(chan error, 1)
			go func() { done <- a.Guard(m, "a log", slog.New(slog.DiscardHandler), nil).WriteFileSync("/log", nil) }()
			<-time.After(time.Minute)
			if must(t, a.Tend(0)); len(done) > 0 || a.Refuses(Client, "a write") == nil || !a.Starved() {
				t.Errorf("%v: want a starved disk, on which the log waits and clients are refused", errno)
			}
			m.SetHook(nil)
			must(t, errors.Join(<-done, a.Tend(0), a.Refuses(Client, "a write")))
		})
	}
}

func TestDebtIsHeldBackUntilItIsPaid(t *testing.T) {
	m := disk.NewMem(disk.Options{Capacity: 8 << 30})
	a := newAccount(t, new(Accounts), m)
	room := a.Room(Reclaim)
	if a.Owe(20*mib) || a.Room(Reclaim) != room-20*mib {
		t.Errorf("due: %v, room: %d; want false, %d", a.Due(), a.Room(Reclaim), room-20*mib)
	}
	if must(t, a.Tend(0)); a.ballastBytes() != ballastBase+20*mib {
		t.Errorf("the ballast has %d bytes, want it to cover the debt", a.ballastBytes())
	}
	if !a.Owe(20 * mib) {
		t.Error("a debt of more than half of the largest ballast is not due")
	}
	must(t, a.Pay(func() error { a.Owe(mib); return nil }))
	if a.debtBytes() != mib {
		t.Errorf("the debt is %d, want what was owed during the flush", a.debtBytes())
	}
}

func TestTendingAnUnusedDiskOnlyAsksForItsFreeSpace(t *testing.T) {
	m := newDisk()
	a := newAccount(t, new(Accounts), m)
	tend := func() {
		must(t, a.Tend(0))
		must(t, a.Spares().Tend())
	}
	for range 3 {
		tend()
	}
	must(t, m.WriteFileSync("/probe", make([]byte, disk.Alignment)))
	complete := diskFree(t, m)
	m.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpUsage {
			t.Errorf("got %s of %s, which would wake the disk", op.Kind, op.Name)
		}
		return nil
	})
	tend()
	m.SetHook(nil)

	must(t, m.Remove(a.ballastPath("0")))
	tend()
	if got := diskFree(t, m); got != complete {
		t.Errorf("%d bytes are free after a file of the ballast was removed, want %d again", got, complete)
	}
	tend()
	tend()
	spare, err := a.Spares().Take(System, "/taken", 1) // which leaves the free space as it is
	must(t, err)
	must(t, spare.Close())
	tend()
	if got, want := diskFree(t, m), complete-a.Spares().SizeBytes(); got != want {
		t.Errorf("%d bytes are free after a spare was taken, want %d", got, want)
	}
}
