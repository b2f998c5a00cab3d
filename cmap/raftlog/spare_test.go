package raftlog

import (
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

const spareName = dir + ".spare"

func spareText(fsys disk.FS, name string) string {
	boot, err := ReadSpare(fsys, name)
	if err != nil {
		return "none"
	}
	text := string(boot.Snapshot.Data)
	for _, e := range boot.Entries {
		text += string(e.GetData())
	}
	return text
}

func TestTheSpareFollowsTheLog(t *testing.T) {
	m := disk.NewMem(disk.Options{})
	l, _ := mustOpen(t, m)
	mustWrite(t, l, Batch{Hard: hard(1, 7, 1), Entries: []*raftpb.Entry{entry(1, 1, "a")}})
	l.KeepSpare(m, spareName)
	for _, step := range []struct {
		batch Batch
		want  string
	}{
		{Batch{Entries: []*raftpb.Entry{entry(2, 1, "b"), entry(3, 1, "c")}}, "abc"},
		{Batch{Hard: hard(2, 7, 2), Entries: []*raftpb.Entry{entry(3, 2, "d")}}, "abd"},
		{Batch{Compact: &Snapshot{Index: 2, Term: 1, Conf: &raftpb.ConfState{Voters: []uint64{7}}, Data: []byte("AB")}}, "ABd"},
		{Batch{Entries: []*raftpb.Entry{entry(4, 2, "e")}}, "ABde"},
	} {
		mustWrite(t, l, step.batch)
		if got := spareText(m, spareName); got != step.want {
			t.Fatalf("got %q, want %q", got, step.want)
		}
	}

	whole, err := m.ReadFile(spareName)
	if err != nil {
		t.Fatal(err)
	}
	for size := range whole {
		if err := m.WriteFileSync("/cut", whole[:size]); err != nil {
			t.Fatal(err)
		}
		if got := spareText(m, "/cut"); got != "none" && !strings.HasPrefix("ABde", got) {
			t.Fatalf("the first %d bytes have %q", size, got)
		}
	}
}

func TestAFailingSpareIsRemovedAndWrittenAgain(t *testing.T) {
	m := disk.NewMem(disk.Options{})
	l, _ := mustOpen(t, m)
	var full atomic.Bool
	l.KeepSpare(disktest.NewFaulty(m, func(op disk.Op) error {
		if full.Load() && op.Kind == disk.OpWrite {
			return syscall.ENOSPC
		}
		return nil
	}), spareName)
	full.Store(true)
	mustWrite(t, l, Batch{Hard: hard(1, 7, 0), Entries: []*raftpb.Entry{entry(1, 1, "a")}})
	if got := spareText(m, spareName); got != "none" {
		t.Fatalf("an outdated spare stays, with %q", got)
	}
	full.Store(false)
	for i := range uint64(spareRetry) {
		mustWrite(t, l, Batch{Entries: []*raftpb.Entry{entry(2+i, 1, "a")}})
	}
	if got := spareText(m, spareName); len(got) != spareRetry+1 {
		t.Errorf("got %q, want all entries", got)
	}
}
