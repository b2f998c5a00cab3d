package volume

import (
	"bytes"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

// uncachedFS has volumes that seem never to be in the page cache. It counts the ranges of disk.Load, which waits for each
// by reading one byte.
type uncachedFS struct {
	*disk.Mem
	loads atomic.Int64
}

type uncachedFile struct {
	disk.File
	loads *atomic.Int64
}

func (u *uncachedFS) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := u.Mem.OpenFile(name, flags)
	if err != nil || !strings.HasSuffix(name, ".vol") {
		return f, err
	}
	return uncachedFile{f, &u.loads}, nil
}

func (uncachedFile) Fd() (int, bool) { return -1, true }

func (f uncachedFile) ReadAt(p []byte, off int64) (int, error) {
	if len(p) == 1 {
		f.loads.Add(1)
	}
	return f.File.ReadAt(p, off)
}

func TestColdReadsLoadRuns(t *testing.T) {
	fs := &uncachedFS{Mem: disk.NewMem(disk.Options{})}
	b := largeBench(t, fs)
	data := periodic(1, 3*runBytes)
	b.put("large", data)
	b.put("medium", data[:1<<20])
	for what, c := range map[string]struct {
		name                      string
		size, step, others, loads int64
	}{
		"one extent":          {"medium", 1 << 20, 1 << 20, 0, 1},
		"three runs":          {"large", 3 * runBytes, 3 * runBytes, 0, 3},
		"in 48 ranges":        {"large", 3 * runBytes, runBytes / 16, 0, 11},
		"beside many readers": {"large", runBytes, runBytes, aheadReadersMax, runExtents},
		"one block":           {"large", 4096, 4096, 0, 0},
	} {
		fs.loads.Store(0)
		b.s.coldReaders.Add(c.others)
		rd, err := b.s.Open(testBucket, c.name, nil)
		b.must(err)
		var got bytes.Buffer
		for offset := int64(0); offset < c.size; offset += c.step {
			b.must(rd.WriteRange(t.Context(), &got, offset, c.step))
		}
		b.must(rd.Close())
		if !bytes.Equal(got.Bytes(), data[:c.size]) {
			t.Errorf("%s: the content differs", what)
		}
		if loads := fs.loads.Load(); loads != c.loads {
			t.Errorf("%s: %d loads, want %d", what, loads, c.loads)
		}
		if left := b.s.coldReaders.Add(-c.others); left != 0 {
			t.Errorf("%s: %d readers are still counted", what, left)
		}
	}
}

func TestRangeLoadsOnlyItsBlocks(t *testing.T) {
	const size = 100_000
	b := largeBench(t, disk.NewMem(disk.Options{}))
	b.put("large", make([]byte, runBytes))
	rd, err := b.s.Open(testBucket, "large", nil)
	b.must(err)
	for _, offset := range []int64{0, 1 << 20, ais.ExtentMax - 1000, runBytes - size} {
		ahead := rd.readAhead(disktime.Client, offset, size)
		ahead.window = runBytes
		stretches, _ := ahead.plan(offset)
		var loaded int64
		for _, x := range stretches {
			loaded += x.To - x.From
		}
		if loaded < size || loaded > size+2*ais.BlockSize {
			t.Errorf("%d bytes at %d load %d", size, offset, loaded)
		}
	}
	b.must(rd.Close())
}
