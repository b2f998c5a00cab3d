package volume

import (
	"errors"
	"fmt"
	"runtime"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/internal/vacancy"
)

// indexVersion is the version of the key spaces and rows. An index of migratedVersion is converted in
// place. One of any other version is made anew from the volumes: it is a cache.
const indexVersion = 3

// index is the key-value store that finds records. keys.go has its key spaces, and row.go and volrow.go its rows. Its
// methods read rows and mark errors. They reach no volume, take no lock of the store, and leave it to their caller to
// stop the store after an error. Each lies in the file of its key space.
//
// Store embeds it. While the store opens, a rebuild may replace db, fuse and rows, and place may change.
type index struct {
	mountpath ais.MountpathID // for messages
	place     indexPlace
	db        kv.DB
	fuse      kv.Fuse
	rows      cachedIndex    // of db
	gaps      *vacancy.Table // of the listed key spaces of db
}

func newIndex(mountpath ais.MountpathID) index {
	return index{mountpath: mountpath, gaps: vacancy.NewTable(bucketKeyBytes)}
}

// errIndex marks an index that cannot be trusted any more. The store stops; a reopen rebuilds it.
var errIndex = errors.New("the index is corrupt")

// quiet keeps what Pebble tells of its daily work out of the log; failures come through the fuse.
type quiet struct{}

func (quiet) Infof(string, ...any)  {}
func (quiet) Errorf(string, ...any) {}
func (quiet) Fatalf(string, ...any) {}

const (
	tableFilterBits = 10 // for each key
	// tableFilterShare is the part of the block cache that filters may fill. Memtables take up to 3/10, and a cache
	// has parts among which such large blocks are spread unevenly.
	tableFilterShare = 4
)

// indexOptions returns those that do not depend on the store.
func indexOptions() *pebble.Options {
	o := &pebble.Options{
		DisableWAL:                  true, // the volumes are the log
		MemTableStopWritesThreshold: 4,
		L0CompactionThreshold:       4,
		LBaseMaxBytes:               8 << 20, // a few flushes, however small, rewrite this whole level
		MaxManifestFileSize:         manifestBytes,
		FormatMajorVersion:          pebble.FormatColumnarBlocks,
		Logger:                      quiet{},
	}
	kv.CompactOneAtATime(o)
	for i := range o.Levels {
		l := &o.Levels[i]
		l.FilterPolicy = bloom.FilterPolicy(tableFilterBits)
		l.FilterType = pebble.TableFilter
		l.BlockSize = 4 << 10 // unpacked for each row that is not cached: most, of many millions
		l.Compression = func() *sstable.CompressionProfile { return sstable.SnappyCompression }
	}
	return o
}

// openIndex opens the index at dir, which is made if it is not there.
func (s *Store) openIndex(dir string) (kv.DB, kv.Fuse, error) {
	files := s.place.fs
	if !s.place.separate { // from a full device the index moves to the mountpath
		files = s.space.Guard(files, "the index", s.opt.Logger, s.stopping.Done())
	}
	fuse := disk.NewFuse(tableTailFS{disk.PebbleFS(files)}, func(err error) { s.indexBlew(err) })
	cache, memtable := s.opt.indexMemory()
	defer cache.Unref()
	s.rows = newCachedIndex(s.opt.rowCache(), s.opt.rowFilterBytes(), s.opt.blockCacheBytes())
	// MaxOpenFiles cannot go below 64 tables.
	tables := s.opt.indexFiles()
	open := pebble.NewFileCache(min(1+tables/64, runtime.GOMAXPROCS(0)), tables)
	defer open.Unref()
	o := indexOptions()
	o.FileCache = open
	o.Cache = cache.(*pebble.Cache)
	o.MemTableSize = uint64(memtable)
	fuse.Protect(o)
	if !s.place.separate {
		o.FS = compactionFS{o.FS, s.Space(), &s.space.compactions}
	}
	db, err := pebble.Open(dir, o)
	if e := fuse.Check(err); e != nil {
		if err == nil {
			e = errors.Join(e, db.Close())
		}
		err = e
	}
	if err != nil {
		return nil, fuse, s.indexError(fmt.Errorf("index %s: open: %w", dir, err))
	}
	return kv.Wrap(db), fuse, nil
}

func (ix *index) indexDir() string { return ix.place.index() }

// indexError gives an error of the index its mark; nil stays nil. A full mountpath is kind Exhausted instead: the index
// on it is as it was flushed last, and a rebuild would only need more space.
func (ix *index) indexError(err error) error {
	if err == nil {
		return nil
	}
	if disk.IsFull(err) && !ix.place.separate {
		return fullError(ix.mountpath, err)
	}
	return fmt.Errorf("mountpath %s: %w", ix.mountpath, errors.Join(errIndex, err))
}

// brokenIndex stops the store for a broken index; the returned error is what its callers get.
func (s *Store) brokenIndex(err error) error {
	if !IsIndexError(err) {
		err = s.indexError(err) // a row that does not decode
	}
	s.fail(err)
	return s.broken()
}

// indexBlew is called by the fuse, from any goroutine.
func (s *Store) indexBlew(err error) {
	marked := s.indexError(err)
	if IsIndexError(marked) {
		s.event(Event{Kind: EventIndexBroken, Err: err})
	}
	s.fail(marked)
}

// IsIndexError reports whether a store failed because of its index, so that a reopen with Rebuild
// mends it.
func IsIndexError(err error) bool { return errors.Is(err, errIndex) }

// fail stops the store: every later call gets an error, and Run returns.
func (s *Store) fail(err error) {
	s.failure.mu.Lock()
	first := s.failure.err == nil
	if first {
		s.failure.err = err
		s.failed.Store(true) // under the lock: a second caller goes on to broken, which must not return nil
		close(s.failure.ch)
	}
	s.failure.mu.Unlock()
	if first {
		s.event(Event{Kind: EventFailed, Err: err})
	}
}

// broken is nil while the store works.
func (s *Store) broken() error {
	if !s.failed.Load() {
		return nil
	}
	s.failure.mu.Lock()
	defer s.failure.mu.Unlock()
	return &ais.Error{Kind: ais.Unavailable, Message: fmt.Sprintf("mountpath %s is out of service: %v", s.opt.Mountpath, s.failure.err), Err: s.failure.err}
}

// flushIndex makes all that the index has durable ([F] of the commit protocol).
func (s *Store) flushIndex() error {
	if err := s.broken(); err != nil {
		return err
	}
	n := s.unflushed.Swap(0)
	if err := s.space.Pay(func() error { return s.fuse.Check(s.db.Flush()) }); err != nil {
		s.unflushed.Add(n)
		return s.brokenIndex(s.indexError(err))
	}
	s.space.flushed.Add(n)
	s.space.indexBytes.Store(int64(kv.Unwrap(s.db).Metrics().DiskSpaceUsage()))
	if seen := s.opt.watch.flushed; seen != nil {
		seen(s)
	}
	return nil
}

// FlushSoon has the index made durable within a second or so. It does not wait.
func (s *Store) FlushSoon() { s.flushDue.Store(true) }

// Flush makes the index durable.
func (s *Store) Flush() error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	return s.flushIndex()
}
