package mirror

import (
	"errors"
	"io/fs"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
	"github.com/ais/ais/mountpath"
)

// rig is a log with mirrors on /a and /b. The operations of /b go through fault.
type rig struct {
	t      *testing.T
	mem    *disk.Mem
	disks  *mountpath.Set
	log    *raftlog.Log
	keeper *Keeper
	fault  atomic.Pointer[func(disk.Op) error]
	last   uint64
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, mem: disk.NewMem(disk.Options{})}
	quiet := slog.New(slog.DiscardHandler)
	files := disktest.NewFaulty(r.mem, func(op disk.Op) error {
		if fault := r.fault.Load(); fault != nil && strings.HasPrefix(op.Name, "/b/") {
			return (*fault)(op)
		}
		return nil
	})
	var err error
	r.log, _, err = raftlog.Open(raftlog.Options{FS: r.mem, Dir: "/node/control", Logger: quiet})
	r.must(err)
	r.disks, err = mountpath.Open(t.Context(), mountpath.Options{FS: files, Paths: []string{"/a", "/b"}, Record: "/node/target.json",
		Cluster: 1, Logger: quiet, AllowSharedFilesystem: true})
	r.must(err)
	t.Cleanup(func() { r.must(errors.Join(r.log.Close(), r.disks.Close())) })
	r.keeper = NewKeeper(r.disks.Paths, quiet)
	r.log.Mirror(func(c raftlog.Change) error {
		r.keeper.Update(&Header{Epoch: 7, Files: map[string]string{"node.json": "{}"}}, c)
		return nil
	})
	return r
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) write(data string) {
	r.last++
	entry := &raftpb.Entry{Index: new(r.last), Term: new(uint64(1)), Data: []byte(data)}
	r.must(r.log.Write(raftlog.Batch{Entries: []*raftpb.Entry{entry}, Hard: &raftpb.HardState{Term: new(uint64(1)), Commit: new(r.last)}}))
}

// want compares the logs on /a and /b.
func (r *rig) want(a, b string) {
	r.t.Helper()
	for folder, want := range map[string]string{"/a/.ais": a, "/b/.ais": b} {
		m, err := Read(r.mem, folder)
		r.must(err)
		got := "none"
		if m.Log != nil {
			got = string(m.Log.Snapshot.Data)
			for _, e := range m.Log.Entries {
				got += string(e.GetData())
			}
		}
		if got != want || m.Epoch != 7 {
			r.t.Errorf("%s: got %q of epoch %d, want %q", folder, got, m.Epoch, want)
		}
	}
}

func TestMirrorsFollowTheLog(t *testing.T) {
	r := newRig(t)
	r.write("a")
	r.write("b")
	r.want("ab", "ab")
	r.must(r.log.Write(raftlog.Batch{Compact: &raftlog.Snapshot{Index: 2, Term: 1, Conf: &raftpb.ConfState{Voters: []uint64{7}}, Data: []byte("XY")}}))
	r.write("c")
	r.want("XYc", "XYc")
	r.must(r.log.Rewrite(nil, func(data []byte) ([]byte, error) { return []byte(strings.ToLower(string(data))), nil }))
	r.want("xyc", "xyc")

	r.keeper.Remove()
	if _, err := Read(r.mem, "/a/.ais"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after Remove: got %v, want no mirror", err)
	}
}

func TestAFullMountpathGivesUpItsSpareAndStaysInService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.write("a")
		r.fault.Store(new(func(op disk.Op) error {
			if op.Kind == disk.OpWrite {
				return syscall.ENOSPC
			}
			return nil
		}))
		r.write("b")
		r.want("ab", "none")
		r.fault.Store(nil)
		<-time.After(retryAfter)
		if !r.keeper.Behind() {
			t.Fatal("the mountpath is not tried again")
		}
		r.must(r.log.Remirror())
		r.want("ab", "ab")
	})
}

func TestAMountpathWithAnOutdatedSpareLeavesService(t *testing.T) {
	r := newRig(t)
	r.write("a")
	r.fault.Store(new(func(disk.Op) error { return syscall.EROFS }))
	r.write("b")
	r.want("ab", "a")
	if r.disks.Paths()[1].Err() == nil || r.keeper.Count() != 1 {
		t.Errorf("/b is in service, or counts among %d mirrors", r.keeper.Count())
	}
}

func TestADamagedHeaderIsFound(t *testing.T) {
	r := newRig(t)
	r.write("a")
	const name = "/a/.ais/" + HeaderBase
	content, err := r.mem.ReadFile(name)
	r.must(err)
	for i := range content {
		content[i] ^= 1
		r.must(r.mem.WriteFileSync(name, content))
		if _, err := Read(r.mem, "/a/.ais"); !ais.IsKind(err, ais.Corrupt) {
			t.Fatalf("byte %d: got %v, want kind Corrupt", i, err)
		}
		content[i] ^= 1
	}
}
