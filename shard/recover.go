package shard

import (
	"errors"
	"io"
	"path"
	"strings"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
)

// recoverTemporary deals with a file that a crash has left under its temporary name. A complete one may have been
// acknowledged, so it gets its name. An incomplete one is removed. After an error of the disk it stays for the next start.
func (f *Folder) recoverTemporary(base string) error {
	name := path.Join(f.dir, base)
	v, ours := parseName(strings.TrimSuffix(base, writingSuffix) + fileSuffix)
	if !ours {
		return diskError(name, f.opt.FS.Remove(name))
	}
	err := f.checkTemporary(name, v)
	switch {
	case errors.As(err, new(syscall.Errno)):
	case err != nil:
		return diskError(name, f.opt.FS.Remove(name))
	case f.opt.FS.SyncDir(f.dir) == nil && f.opt.FS.Rename(name, f.name(v)) == nil:
		f.files[v] = &file{}
	}
	return nil
}

// checkTemporary returns nil if a file is a complete shard, and its content is durable.
func (f *Folder) checkTemporary(name string, v ais.VolumeID) error {
	h, err := f.opt.FS.OpenFile(name, disk.ReadWrite)
	if err != nil {
		return err
	}
	defer func() { _ = h.Close() }() // Sync reports what has failed
	header, err := f.ownHeader(h, v)
	if err != nil {
		return err
	}
	table := make([]byte, header.FileSize()-header.end())
	if _, err := h.ReadAt(table, header.end()); err != nil {
		return err
	}
	if err := header.checkTail(table); err != nil { // it is written last, so few bodies are read in vain
		return err
	}
	if err := verify(h, &header, func(int64) error { return nil }); err != nil {
		return err
	}
	// If only the process has died, the bytes may be in the page cache alone. After a failed sync, another skips them.
	same := io.NewSectionReader(h, 0, header.FileSize())
	if _, err := io.CopyBuffer(io.NewOffsetWriter(h, 0), same, make([]byte, BlockSize)); err != nil {
		return err
	}
	return h.Sync()
}
