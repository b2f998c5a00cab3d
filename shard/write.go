package shard

import (
	"context"
	"encoding/binary"
	"errors"
	"io/fs"
	"path"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/volume/format"
)

// Writer writes one shard, in order. It is for one goroutine, and ends with Finish or Abort.
type Writer struct {
	folder *Folder
	header Header
	name   string // while it is written
	handle disk.File
	at     int64  // bytes of the body that are written
	hashes []byte // of the blocks written
	ended  bool

	direct disk.File // for the body; may be nil
	unread bool      // Finish does not read the body back
}

// Create is CreateFor with the priority of a client.
func (f *Folder) Create(v ais.VolumeID, size int64) (*Writer, error) {
	return f.CreateFor(space.Client, "a shard", v, size)
}

// CreateFor begins a shard for the work that who names. Its cluster is that of the folder. It is Exists where the shard is
// here already and not damaged, or is being written; Exhausted where the account of the disk refuses it.
func (f *Folder) CreateFor(p space.Priority, who string, v ais.VolumeID, size int64) (*Writer, error) {
	w := &Writer{folder: f, header: Header{Cluster: f.opt.Cluster, Volume: v, Size: size}, name: path.Join(f.dir, v.String()+writingSuffix)}
	if err := w.header.check(); err != nil {
		return nil, err
	}
	if err := f.begin(v); err != nil {
		return nil, err
	}
	if err := w.begin(p, who); err != nil {
		w.Abort()
		return nil, err
	}
	return w, nil
}

func (f *Folder) begin(v ais.VolumeID) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, busy := f.busy[v]
	one := f.files[v]
	switch {
	case f.closed:
		return ais.Errorf(ais.Unavailable, "%s is closed", f.dir)
	case busy:
		return ais.Errorf(ais.Exists, "shard %s is being written or removed in %s", v, f.dir)
	case one != nil && !one.damaged.Load():
		return ais.Errorf(ais.Exists, "shard %s already exists in %s", v, f.dir)
	}
	f.busy[v] = struct{}{}
	return nil
}

// begin makes the file, with all the space that it needs.
func (w *Writer) begin(p space.Priority, who string) error {
	fsys, size := w.folder.opt.FS, w.header.FileSize()
	reserved, err := w.folder.opt.Space.Reserve(p, size+w.folder.headroom(p), who)
	if err != nil {
		return err
	}
	defer reserved.Release() // the file is preallocated by then
	if _, err := fsys.Stat(w.folder.dir); errors.Is(err, fs.ErrNotExist) {
		if err := fsys.MkdirAll(w.folder.dir); err != nil {
			return diskError(w.folder.dir, err)
		}
		if err := fsys.SyncDir(w.folder.opt.Dir); err != nil {
			return diskError(w.folder.dir, err)
		}
	}
	if err := fsys.Remove(w.name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return diskError(w.name, err) // what was given up, and could not be removed then
	}
	if w.handle, err = fsys.OpenFile(w.name, disk.Create); err != nil {
		return diskError(w.name, err)
	}
	if err := w.handle.Preallocate(0, size); err != nil {
		return diskError(w.name, err)
	}
	if _, err := w.handle.WriteAt(w.header.Encode(), 0); err != nil {
		return diskError(w.name, err)
	}
	return nil
}

// LikeReplica has the body written as the extents of a replica are, for a client that waits: past the page cache, and
// without being read back.
func (w *Writer) LikeReplica() {
	w.unread = true
	if h, err := w.folder.opt.FS.OpenFile(w.name, disk.ReadWrite|disk.Direct); err == nil { // the other handle serves too
		w.direct = h
		_ = w.handle.Truncate(w.header.FileSize()) // saves each write the change of the size
	}
}

// writeBody writes the next bytes.
func (w *Writer) writeBody(p []byte) error {
	h := w.handle
	if w.direct != nil && disk.AddressAligned(p) {
		h = w.direct
	}
	_, err := h.WriteAt(p, HeaderSize+w.at)
	if err == nil && !h.Direct() {
		_ = h.Writeback(HeaderSize+w.at, int64(len(p))) // advice, so that less is left for the sync
	}
	return err
}

func (w *Writer) closeDirect() {
	if w.direct != nil {
		_ = w.direct.Close() // the sync of the other handle reports what has failed
		w.direct = nil
	}
}

// Write appends to the body. All pieces but the last are a multiple of BlockSize long. It does not keep p.
func (w *Writer) Write(p []byte) error {
	if left := w.header.Size - w.at; int64(len(p)) > left || w.at%BlockSize != 0 || len(p)%BlockSize != 0 && int64(len(p)) != left {
		return ais.Errorf(ais.Invalid, "shard %s: %d bytes of %d at %d", w.header.Volume, len(p), w.header.Size, w.at)
	}
	for b := p; len(b) > 0; {
		n := min(BlockSize, len(b))
		w.hashes = appendHash(w.hashes, b[:n])
		b = b[n:]
	}
	if err := w.writeBody(p); err != nil {
		return diskError(w.name, err)
	}
	w.at += int64(len(p))
	return nil
}

func appendHash(hashes, block []byte) []byte {
	return binary.LittleEndian.AppendUint64(hashes, format.HashBlock(block))
}

// Finish makes the shard durable, reads it back from the disk, verifies it, and gives it its name. From then on it is here. After
// an error there is nothing.
func (w *Writer) Finish(ctx context.Context) error {
	err := w.finish(ctx)
	if err != nil {
		w.Abort()
	}
	return err
}

func (w *Writer) finish(ctx context.Context) error {
	f, v := w.folder, w.header.Volume
	if w.at != w.header.Size {
		return ais.Errorf(ais.Invalid, "shard %s: %d bytes were written of %d", v, w.at, w.header.Size)
	}
	if _, err := w.handle.WriteAt(appendTail(w.hashes, v), w.header.end()); err != nil {
		return diskError(w.name, err)
	}
	w.closeDirect()
	if err := w.handle.Sync(); err != nil {
		return diskError(w.name, err)
	}
	if h, err := readHeader(w.handle); err != nil || h != w.header {
		return ais.Errorf(ais.Corrupt, "%s: read back: header %+v, want %+v: %w", w.name, h, w.header, err)
	}
	if !w.unread {
		if err := verify(ctx, w.handle, &w.header, nil); err != nil {
			return ais.Errorf(ais.KindOf(err), "%s: read back: %w", w.name, err)
		}
	}
	if err := w.handle.Close(); err != nil {
		return diskError(w.name, err)
	}
	w.handle = nil
	return f.adopt(w)
}

// adopt gives a shard that is durable its name.
func (f *Folder) adopt(w *Writer) error {
	v := w.header.Volume
	if err := f.opt.FS.Rename(w.name, f.name(v)); err != nil {
		return diskError(w.name, err)
	}
	if err := f.opt.FS.SyncDir(f.dir); err != nil {
		// Whether it is here nobody knows. It counts as not; a start that finds it finds a whole one.
		f.replace(v, nil)
		return errors.Join(diskError(f.dir, err), f.opt.FS.Remove(f.name(v)))
	}
	if f.Len() == 0 {
		f.resetInspected()
	}
	one := &file{}
	one.size.Store(w.header.FileSize())
	if !f.replace(v, one) {
		return ais.Errorf(ais.Unavailable, "%s was closed: shard %s may not be durable", f.dir, v)
	}
	w.ended = true
	f.release(v)
	return nil
}

// Abort gives up a shard that is not finished. Afterwards it does nothing.
func (w *Writer) Abort() {
	if w.ended {
		return
	}
	w.ended = true
	w.closeDirect()
	if w.handle != nil {
		_ = w.handle.Close() // what was written is not wanted
	}
	_ = w.folder.opt.FS.Remove(w.name) // if it stays, who writes the shard again removes it, or the next start
	w.folder.release(w.header.Volume)
}
