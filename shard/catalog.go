package shard

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"math/bits"
	"path"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/volume/format"
)

const (
	// catalogBase is the file in Options.Dir that holds the catalog.
	catalogBase = "shards.catalog"
	// An entry is the id, file.size, file.body, file.written and the hash of those.
	entrySize = 5 * 8
	// catalogBatch entries are appended together. A start visits the shards of the last, incomplete batch.
	catalogBatch = 64
	// outdatedFree is how many more outdated entries than shards the file may have before it is rewritten.
	outdatedFree = 1024
)

// catalog is a file with the size and age of each shard, so that a start need not visit them. It is only a cache, and
// appends are not synced. A shard never changes its size, so an entry can be missing, but not wrong. The directory
// alone says which shards exist.
type catalog struct {
	saving  sync.Mutex // one write of the file at a time; it comes before Folder.mu
	entries int        // in the file; guarded by saving

	unsaved []byte // entries; guarded by Folder.mu
}

func (f *Folder) catalogName() string { return path.Join(f.opt.Dir, catalogBase) }

func appendEntry(b []byte, v ais.VolumeID, one *file) []byte {
	le := binary.LittleEndian
	start := len(b)
	b = le.AppendUint64(b, uint64(v))
	b = le.AppendUint64(b, uint64(one.size.Load()))
	b = le.AppendUint64(b, uint64(one.body.Load()))
	b = le.AppendUint64(b, uint64(one.written.Load()))
	return le.AppendUint64(b, format.HashBlock(b[start:]))
}

// loadCatalog gives the shards their last intact entries.
func (f *Folder) loadCatalog() {
	b, err := f.opt.FS.ReadFile(f.catalogName())
	if err != nil {
		return
	}
	le := binary.LittleEndian
	f.catalog.entries = len(b) / entrySize
	for entry := range slices.Chunk(b[:f.catalog.entries*entrySize], entrySize) {
		one := f.files[ais.VolumeID(le.Uint64(entry))]
		if one == nil || format.HashBlock(entry[:32]) != le.Uint64(entry[32:]) {
			continue
		}
		size := int64(le.Uint64(entry[8:]))
		f.bytes += size - one.size.Swap(size)
		one.body.Store(int64(le.Uint64(entry[16:])))
		one.written.Store(int64(le.Uint64(entry[24:])))
	}
}

// addToCatalog records what is known of a shard. It may use the disk.
func (f *Folder) addToCatalog(v ais.VolumeID, one *file) {
	f.mu.Lock()
	f.catalog.unsaved = appendEntry(f.catalog.unsaved, v, one)
	due := len(f.catalog.unsaved) >= catalogBatch*entrySize
	f.mu.Unlock()
	if !due || !f.catalog.saving.TryLock() {
		return
	}
	defer f.catalog.saving.Unlock()
	_ = f.saveCatalog() // a full disk must still serve; the next start visits these shards, and records them again
}

func (f *Folder) saveCatalog() error {
	f.mu.Lock()
	entries := f.catalog.unsaved
	f.catalog.unsaved = nil
	closed := f.closed
	outdated := f.catalog.entries > 2*len(f.files)+outdatedFree
	if outdated {
		entries = make([]byte, 0, len(f.files)*entrySize)
		for v, one := range f.files {
			entries = appendEntry(entries, v, one)
		}
	}
	f.mu.Unlock()
	switch {
	case closed:
		return nil
	case outdated:
		return f.rewriteCatalog(entries)
	}
	return f.extendCatalog(entries)
}

func (f *Folder) rewriteCatalog(entries []byte) error {
	if err := f.opt.FS.WriteFileSync(f.catalogName(), entries); err != nil {
		return err
	}
	f.catalog.entries = len(entries) / entrySize
	return nil
}

func (f *Folder) extendCatalog(entries []byte) error {
	h, err := f.opt.FS.OpenFile(f.catalogName(), disk.ReadWrite)
	if errors.Is(err, fs.ErrNotExist) {
		f.catalog.entries = 0
		h, err = f.opt.FS.OpenFile(f.catalogName(), disk.Create)
	}
	if err != nil {
		return err
	}
	defer func() { _ = h.Close() }() // a lost entry does no harm
	at := f.catalog.entries * entrySize
	// Its space doubles, so that the file has few fragments.
	if err := h.Preallocate(0, 1<<bits.Len(uint(at+len(entries)))); err != nil {
		return err
	}
	if _, err := h.WriteAt(entries, int64(at)); err != nil {
		return err
	}
	f.catalog.entries += len(entries) / entrySize
	return nil
}
