package raftlog

import (
	"log/slog"
	"sync"
	"syscall"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais/internal/disk"
)

// The first attempt to open or create each file fails, also when Pebble rotates its log.
func TestLogOutlastsADescriptorShortage(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	var seen sync.Map
	mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpOpen || op.Kind == disk.OpCreate {
			if _, again := seen.LoadOrStore(op.Name, true); !again {
				return syscall.EMFILE
			}
		}
		return nil
	})
	const entries = 8
	for _, want := range []int{0, entries} {
		l, boot, err := Open(Options{FS: mem, Dir: "/control", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		if len(boot.Entries) != want {
			t.Errorf("%d entries, want %d", len(boot.Entries), want)
		}
		for i := want; i < entries; i++ {
			e := &raftpb.Entry{Index: new(uint64(i + 1)), Term: new(uint64(1)), Data: make([]byte, 1<<20)}
			if err := l.Write(Batch{Entries: []*raftpb.Entry{e}, Hard: &raftpb.HardState{Term: e.Term}}); err != nil {
				t.Error(err)
			}
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
