package volume

import (
	"fmt"
	"path"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// missCounter counts the reads of tables that no Prefetch has covered. Prefetched ranges must be adjacent.
type missCounter struct {
	vfs.FS
	mu     sync.Mutex
	misses int
}

type missCountedFile struct {
	vfs.File
	fs     *missCounter
	cached span
}

func (c *missCounter) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	f, err := c.FS.Open(name, options...)
	if err != nil || path.Ext(name) != ".sst" {
		return f, err
	}
	return &missCountedFile{File: f, fs: c}, nil
}

func (f *missCountedFile) Prefetch(off, size int64) error {
	if off != f.cached.To {
		f.cached.From = off
	}
	f.cached.To = off + size
	return nil
}

func (f *missCountedFile) ReadAt(p []byte, off int64) (int, error) {
	f.fs.mu.Lock()
	defer f.fs.mu.Unlock()
	if off < f.cached.From || off+int64(len(p)) > f.cached.To {
		f.fs.misses++
	}
	return f.File.ReadAt(p, off)
}

func TestColdLookupReadsOneBlock(t *testing.T) {
	const rows, lookups = 30_000, 10
	b := &bench{t: t}
	counter := &missCounter{FS: vfs.NewMem()}
	o := &pebble.Options{FS: tableTailFS{counter}, DisableWAL: true, MemTableSize: 16 << 20, Logger: quiet{}, FormatMajorVersion: pebble.FormatColumnarBlocks}
	o.Levels[0].FilterPolicy = bloom.FilterPolicy(10)
	o.DisableAutomaticCompactions = true
	db, err := pebble.Open("index", o)
	b.must(err)
	for i := range rows {
		b.must(db.Set(fmt.Appendf(nil, "%08d", i), noise(uint64(i), 60), pebble.NoSync))
	}
	b.must(db.Flush())
	for i := range lookups {
		_, value, err := db.Get(fmt.Appendf(nil, "%08d", i*rows/lookups))
		b.must(err)
		b.must(value.Close())
	}
	b.must(db.Close())
	if counter.misses > lookups {
		t.Errorf("%d lookups read the disk %d times", lookups, counter.misses)
	}
}
