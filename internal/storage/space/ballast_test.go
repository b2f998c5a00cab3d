package space

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/disk"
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
		go func() { done <- files.WriteFileSync("/large", make([]byte, mib)) }()
		<-time.After(time.Hour)
		must(t, m.Remove("/small"))
		must(t, <-done)
		close(stop)
		if err := files.WriteFileSync("/last", []byte{1}); !disk.IsFull(err) {
			t.Fatalf("after the stop: got %v, want a lack of space", err)
		}
	})
}
