package disktest_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

func TestSyncCoversOnlyWhatCameBeforeIt(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, wrapped := range []bool{false, true} {
		mem := disk.NewMem(disk.Options{})
		var file disk.File
		during := func(op disk.Op) (err error) {
			switch op.Kind {
			case disk.OpSync:
				_, err = file.WriteAt([]byte("late"), 4096)
			case disk.OpSyncDir:
				err = mem.MkdirAll("/late")
			}
			return err
		}
		var fsys disk.FS = mem
		if wrapped {
			fsys = disktest.NewFaulty(mem, during)
		} else {
			mem.SetHook(during)
		}
		file, err := fsys.OpenFile("/early", disk.Create)
		must(err)
		_, err = file.WriteAt([]byte("early"), 0)
		must(errors.Join(err, file.Sync(), fsys.SyncDir("/")))

		left := mem.Clone().Crash(nil, disk.LoseAll)
		names, err := left.List("/")
		must(err)
		content, err := left.ReadFile("/early")
		must(err)
		if !slices.Equal(names, []string{"early"}) || string(content) != "early" {
			t.Errorf("wrapped %v: a power cut leaves the names %v and %d bytes, want only the early ones", wrapped, names, len(content))
		}

		killed := mem.Crash(nil, disk.KeepAll)
		must(killed.SyncDir("/"))
		if names, _ := killed.Crash(nil, disk.LoseAll).List("/"); len(names) != 2 {
			t.Errorf("wrapped %v: the next process's sync leaves %v, want both names", wrapped, names)
		}
	}
}
