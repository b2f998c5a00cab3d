package mountpath

import (
	"errors"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

// pool opens files below /pool for direct I/O and then refuses to write them, as mergerfs does.
type pool struct{ disk.FS }

func (p pool) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := p.FS.OpenFile(name, flags)
	if err == nil && f.Direct() && strings.HasPrefix(name, "/pool") {
		return refusingFile{f}, nil
	}
	return f, err
}

type refusingFile struct{ disk.File }

func (refusingFile) WriteAt([]byte, int64) (int, error) { return 0, syscall.EINVAL }

func loseAndEnable(t *testing.T, s *Set, id ais.MountpathID) *Path {
	t.Helper()
	if _, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{id: nil}, 1, true); err != nil {
		t.Fatal(err)
	}
	p, err := s.Enable(t.Context(), id, "")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestDirectIOIsUsedOnlyWhereItWorks(t *testing.T) {
	s := mustOpen(t, options(pool{newDisk(t)}, "/plain", "/pool1", "/pool2"))
	loseAndEnable(t, s, s.Paths()[2].ID)
	if _, err := s.AttachTo(t.Context(), "/pool3", Main); err != nil {
		t.Fatal(err)
	}
	for _, p := range s.Paths() {
		f, err := p.FS.OpenFile(p.Data()+"/"+directBase, disk.Create|disk.Direct) // the trial has left no file
		if err != nil {
			t.Fatal(err)
		}
		if want := p.Dir == "/plain"; f.Direct() != want || p.Buffered() == want {
			t.Errorf("%s: direct I/O is %t, want %t", p.Dir, f.Direct(), want)
		}
	}
}

func TestEnabledMountpathIsWatchedAndKeepsItsSize(t *testing.T) {
	s := mustOpen(t, options(newDisk(t), "/a", "/b"))
	size := s.Usage(t.Context(), s.Paths())[1].Total
	p := loseAndEnable(t, s, s.Paths()[1].ID)
	if err := p.Verify(); err != nil || p.Traffic.Work().Read > 0 {
		t.Fatalf("Verify: got %v and %+v, want no error and no read that would keep the disk awake", err, p.Traffic.Work())
	}
	if _, err := p.FS.ReadFile(identityName(p.Dir)); err != nil {
		t.Fatal(err)
	}
	if p.Traffic.Work().Read == 0 || p.size.Load() != size {
		t.Errorf("got %+v and a size of %d, want counted reads and %d", p.Traffic.Work(), p.size.Load(), size)
	}
}

func TestChangeWaitsForABusyMountpathButNotForADisabledOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const queue = 3 * patienceDefault
		mem := newDisk(t)
		s := mustOpen(t, options(mem, "/a", "/b"))
		s.Supervise(true)
		busy := s.Paths()[1]
		mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpSync && strings.HasPrefix(op.Name, busy.Dir) {
				<-time.After(queue)
			}
			return nil
		})
		if err := errors.Join(s.Settled(t.Context()), busy.Err()); err != nil {
			t.Errorf("beside a busy disk: %v", err)
		}

		began := time.Now()
		time.AfterFunc(time.Second, func() { busy.Disable(errors.New("it hangs")) })
		if err := s.Settled(t.Context()); err != nil || time.Since(began) != time.Second {
			t.Errorf("beside a disk that is disabled after 1s: got %v after %v", err, time.Since(began))
		}
		<-time.After(queue)
	})
}

// A probe that has not advanced for two minutes pauses its disk.
func TestVerifyDoesNotWaitBehindClientsDuringARepair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const readTime, reads = 100 * time.Millisecond, 2000
		p := mustOpen(t, options(newDisk(t), "/a")).Paths()[0]
		head := make(chan struct{}, 1)
		read := func() {
			head <- struct{}{}
			<-time.After(readTime)
			<-head
		}
		var clients, repair sync.WaitGroup
		repair.Go(func() {
			for range reads {
				disk.Schedule(p.FS, disktime.Repair, read)
			}
		})
		synctest.Wait()
		for range 8 { // the scheduler learns what a read costs
			disk.Schedule(p.FS, disktime.Client, read)
		}
		for range reads {
			clients.Go(func() { disk.Schedule(p.FS, disktime.Client, read) })
		}
		synctest.Wait()

		began := time.Now()
		if err := p.Verify(); err != nil || time.Since(began) > 0 {
			t.Errorf("got %v after %v, want success at once", err, time.Since(began))
		}
		clients.Wait()
		repair.Wait()
	})
}
