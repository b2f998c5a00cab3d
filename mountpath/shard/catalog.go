package shard

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"math/bits"
	"path"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

const (
	// catalogBase is the file in Options.Dir that holds the catalog.
	catalogBase = "shards.catalog"
	// An entry is the id, the sizes of the file and of the body, row.written, and the hash of those.
	entrySize = 5 * 8
	// catalogBatch entries are appended together. A start visits the shards of the last, incomplete batch.
	catalogBatch = 64
	// outdatedFree is how many more outdated entries than shards the file may have before it is rewritten.
	outdatedFree = 1024
	// catalogPage is how many bytes are read or written at once.
	catalogPage = 1 << 15 * entrySize
)

// catalog is a file with the size and age of each shard, so that a start need not visit them. It is only a cache, and
// appends are not synced. A shard never changes its size, so an entry can be missing, but not wrong. The directory
// alone says which shards exist.
type catalog struct {
	unused  bool       // see OpenUnlisted
	saving  sync.Mutex // one write of the file at a time; it comes before Folder.mu
	entries int        // in the file; guarded by saving

	unsaved []byte // entries; guarded by Folder.mu
}

func (f *Folder) catalogName() string { return path.Join(f.opt.Dir, catalogBase) }

func appendEntry(b []byte, r row) []byte {
	var body int64
	if r.exact {
		body = r.body()
	}
	le := binary.LittleEndian
	start := len(b)
	b = le.AppendUint64(b, uint64(r.id))
	b = le.AppendUint64(b, uint64(r.size()))
	b = le.AppendUint64(b, uint64(body))
	b = le.AppendUint64(b, uint64(r.written))
	return le.AppendUint64(b, format.HashBlock(b[start:]))
}

func decodeEntry(entry []byte) row {
	le := binary.LittleEndian
	r := row{id: ais.VolumeID(le.Uint64(entry)), written: int64(le.Uint64(entry[24:]))}
	size := int64(le.Uint64(entry[8:]))
	body := int64(le.Uint64(entry[16:]))
	if body > 0 {
		r.setBody(body)
	} else if size > 0 {
		r.setSize(size)
	}
	return r
}

// loadCatalog gives the shards their last intact entries.
func (f *Folder) loadCatalog() {
	h, err := f.opt.FS.OpenFile(f.catalogName(), disk.ReadOnly)
	if err != nil {
		return
	}
	defer func() { _ = h.Close() }() // it was only read
	size, err := h.Size()
	if err != nil {
		return
	}
	page := make([]byte, min(size, catalogPage))
	for at := int64(0); at < size; at += catalogPage {
		n, err := h.ReadAt(page, at)
		if err != nil && !errors.Is(err, io.EOF) {
			return // the rest is overwritten
		}
		f.loadEntries(page[:n-n%entrySize])
	}
}

func (f *Folder) loadEntries(entries []byte) {
	f.catalog.entries += len(entries) / entrySize
	for entry := range slices.Chunk(entries, entrySize) {
		if format.HashBlock(entry[:32]) == binary.LittleEndian.Uint64(entry[32:]) {
			f.index.update(decodeEntry(entry))
		}
	}
}

// addToCatalog records what is known of a shard. It may use the disk.
func (f *Folder) addToCatalog(r row) {
	if f.catalog.unused {
		return
	}
	f.mu.Lock()
	f.catalog.unsaved = appendEntry(f.catalog.unsaved, r)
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
	outdated := f.catalog.entries > 2*f.index.count+outdatedFree
	f.mu.Unlock()
	switch {
	case closed:
		return nil
	case outdated:
		return f.rewriteCatalog()
	}
	return f.extendCatalog(entries)
}

func (f *Folder) rewriteCatalog() error {
	name := f.catalogName() + writingSuffix
	_ = f.opt.FS.Remove(name) // a crash may have left it
	h, err := f.opt.FS.OpenFile(name, disk.Create)
	if err != nil {
		return err
	}
	entries, err := f.writeEntries(h)
	err = errors.Join(err, h.Sync(), h.Close())
	if err == nil {
		err = f.opt.FS.Rename(name, f.catalogName())
	}
	if err != nil {
		_ = f.opt.FS.Remove(name) // or else the next attempt does
		return err
	}
	f.catalog.entries = entries
	return f.opt.FS.SyncDir(f.opt.Dir)
}

// writeEntries writes an entry for each shard, a page at a time.
func (f *Folder) writeEntries(h disk.File) (entries int, err error) {
	w := bufio.NewWriterSize(io.NewOffsetWriter(h, 0), min(catalogPage, (1+f.Len())*entrySize))
	var entry []byte
	for r := range f.rows(0) {
		entry = appendEntry(entry[:0], r)
		if _, err := w.Write(entry); err != nil {
			return 0, err
		}
		entries++
	}
	return entries, w.Flush()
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
