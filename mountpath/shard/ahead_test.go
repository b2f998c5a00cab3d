package shard

import (
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

// dropCounter is a disk that counts the bytes that leave its page cache.
type dropCounter struct {
	disk.FS
	bytes *int64
}

func (d dropCounter) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := d.FS.OpenFile(name, flags)
	if err != nil || flags != disk.ReadOnly {
		return f, err
	}
	return droppingFile{f, d.bytes}, nil
}

type droppingFile struct {
	disk.File
	bytes *int64
}

func (f droppingFile) DropCache(_, size int64) error {
	*f.bytes += size
	return nil
}

func TestRepairLeavesThePageCacheToClients(t *testing.T) {
	const size = 1 << 20
	for class, want := range map[disktime.Class]int64{disktime.Client: 0, disktime.Rescue: size, disktime.Move: size} {
		var dropped int64
		f := openOn(t, dropCounter{disk.NewMem(disk.Options{}), &dropped})
		write(t, f, nth(1), make([]byte, size))
		err := f.ReadAs(class, nth(1), [][]byte{make([]byte, size)}, HeaderSize, true)
		if err != nil || dropped != want {
			t.Errorf("class %d: got %v and %d freed bytes, want %d", class, err, dropped, want)
		}
	}
}

func TestRepairDoesNotLoadWhatItHasPassed(t *testing.T) {
	const window = 15 * BlockSize // some cross the end of a run
	var a readAhead
	for off := int64(HeaderSize); off < 4*backgroundRun; off += window {
		wanted, probe := a.plan(disktime.Repair, disk.Range{Off: off, Size: window})
		if probe < off || off > HeaderSize && wanted.Off < off {
			t.Fatalf("a read at %d probes %d and loads %+v", off, probe, wanted)
		}
		if off+window > a.loaded.Off+a.loaded.Size {
			a.loaded = wanted
		}
	}
}
