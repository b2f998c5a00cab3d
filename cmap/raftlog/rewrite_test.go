package raftlog

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path"
	"sync"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais/internal/disk"
)

const password = "password"

func hide(data []byte) ([]byte, error) { return bytes.ToUpper(data), nil }
func show(data []byte) ([]byte, error) { return bytes.ToLower(data), nil }

// logWithPassword returns an open plain log that has the password in its snapshot and in an entry.
func logWithPassword(t *testing.T, m *disk.Mem) *Log {
	l, _ := mustOpen(t, m)
	snapshot := &Snapshot{Index: 4, Term: 1, Conf: &raftpb.ConfState{Voters: []uint64{1}}, Data: []byte(password)}
	mustWrite(t, l, Batch{Snapshot: snapshot, Entries: []*raftpb.Entry{entry(5, 2, password)}, Hard: hard(2, 7, 4)})
	return l
}

func filesWithPassword(fsys disk.FS, name string) (found []string) {
	if content, _ := fsys.ReadFile(name); bytes.Contains(content, []byte(password)) {
		return []string{name}
	}
	names, _ := fsys.List(name)
	for _, base := range names {
		found = append(found, filesWithPassword(fsys, path.Join(name, base))...)
	}
	return found
}

// crashesDuring calls check with what each crash during change would leave.
func crashesDuring(t *testing.T, m *disk.Mem, change func() error, check func(where string, left *disk.Mem)) {
	var mu sync.Mutex // Pebble writes in goroutines of its own
	var list []moment
	m.SetHook(func(op disk.Op) error {
		if op.Change > 0 {
			clone := m.Clone()
			mu.Lock()
			defer mu.Unlock()
			list = append(list, moment{disk: clone, op: op})
		}
		return nil
	})
	if err := change(); err != nil {
		t.Fatal(err)
	}
	m.SetHook(nil)
	mu.Lock()
	defer mu.Unlock()
	for _, at := range append(list, moment{disk: m.Clone()}) {
		for _, mode := range []disk.CrashMode{disk.LoseAll, disk.KeepAll, disk.Random} {
			where := fmt.Sprintf("crash before change %d (%s %s), mode %d", at.op.Change, at.op.Kind, at.op.Name, mode)
			check(where, at.disk.Clone().Crash(rand.New(rand.NewPCG(uint64(at.op.Change), 5)), mode))
		}
	}
}

func TestRewriteCrashAtEveryChange(t *testing.T) {
	m := newDisk()
	l := logWithPassword(t, m)
	_, want, err := openAndClose(m.Clone().Crash(nil, disk.KeepAll))
	if err != nil {
		t.Fatal(err)
	}
	seen := map[bool]int{}
	crashesDuring(t, m, func() error { return l.Rewrite(nil, hide) }, func(where string, left *disk.Mem) {
		_, got, err := openAndClose(left)
		if err != nil {
			t.Fatalf("%s: %v", where, err)
		}
		seen[got.Sealed]++
		if files := filesWithPassword(left, "/"); got.Sealed && len(files) > 0 {
			t.Errorf("%s: the log is sealed, but %q have the password", where, files)
		}
		if err := got.Recode(show); err != nil || got.Seat != want.Seat || modelOf(got).String() != modelOf(want).String() {
			t.Errorf("%s: got %s, %v, want %s", where, modelOf(got), err, modelOf(want))
		}
	})
	if seen[false] == 0 || seen[true] == 0 {
		t.Errorf("the plain log was seen %d times, and the sealed one %d times", seen[false], seen[true])
	}
}

func TestTheSpareAndLaterWritesFollowARewrite(t *testing.T) {
	m := newDisk()
	l := logWithPassword(t, m)
	l.KeepSpare(m, dir+".spare")
	if err := l.Rewrite(nil, hide); err != nil {
		t.Fatal(err)
	}
	later := entry(6, 2, password)
	mustWrite(t, l, Batch{Entries: []*raftpb.Entry{later}})
	if files := filesWithPassword(m, "/"); len(files) > 0 || string(later.GetData()) != password {
		t.Errorf("%q have the password, and the caller's entry has %q", files, later.GetData())
	}
	if err := l.Rewrite(show, nil); err != nil {
		t.Fatal(err)
	}
	mustClose(t, l)
	if _, boot, err := openAndClose(m); err != nil || boot.Sealed || string(boot.Entries[1].GetData()) != password {
		t.Errorf("got %+v, %v, want a plain log again", boot, err)
	}
}

func TestAnEmptyLogIsSealedByItsFirstWrite(t *testing.T) {
	m := newDisk()
	for _, written := range []bool{false, true} {
		l, _ := mustOpen(t, m)
		l.Seal(hide)
		if written {
			mustWrite(t, l, Batch{Entries: []*raftpb.Entry{entry(1, 1, password)}, Hard: hard(1, 0, 0)})
		}
		mustClose(t, l)
		if _, boot, err := openAndClose(m); err != nil || boot.Sealed != written {
			t.Errorf("written: %t: got %+v, %v", written, boot, err)
		}
	}
}

// Log 1 is plain, log 2 is plain and damaged, and log 3 is sealed and damaged.
func TestSealAsidesCrashAtEveryChange(t *testing.T) {
	m := newDisk()
	for n := 1; n <= 3; n++ {
		l := logWithPassword(t, m)
		if n == 3 {
			if err := l.Rewrite(nil, hide); err != nil {
				t.Fatal(err)
			}
		}
		mustClose(t, l)
		name, err := SetAside(m, dir)
		if err == nil && n > 1 {
			err = m.WriteFileSync(path.Join(name, promiseBase), []byte("damaged"))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	crashesDuring(t, m, func() error { return SealAsides(options(m), hide) }, func(where string, left *disk.Mem) {
		if err := SealAsides(options(left), hide); err != nil {
			t.Fatalf("%s: %v", where, err)
		}
		if files := filesWithPassword(left, "/"); len(files) > 0 {
			t.Errorf("%s: %q have the password", where, files)
		}
		if _, err := left.Stat(dir + ".aside-3"); err != nil {
			t.Errorf("%s: the sealed log: %v", where, err)
		}
		o := options(left)
		o.Dir = dir + ".aside-1"
		l, boot, err := Open(o)
		if err != nil || boot.Last() != 5 {
			t.Fatalf("%s: the intact log: got %+v, %v", where, boot, err)
		}
		mustClose(t, l)
	})
}
