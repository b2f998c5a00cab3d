package shard

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

// Table is the hashes of the blocks of a body. The zero value is that of an empty one.
type Table struct{ hashes []byte }

// Add appends to the body. All pieces but the last are a multiple of BlockSize long.
func (t *Table) Add(p []byte) { t.hashes = appendHashes(t.hashes, p) }

// Checksum returns the last field of the shard's file, which covers its id and the hash of each block.
func (t *Table) Checksum(v ais.VolumeID) uint64 {
	return checksumOf(appendTail(slices.Clip(t.hashes), v))
}

func checksumOf(table []byte) uint64 { return binary.LittleEndian.Uint64(table[len(table)-hashSize:]) }

// Checksum returns the Table.Checksum that a shard was stored with. Errors are those of ReadAs.
func (f *Folder) Checksum(class disktime.Class, v ais.VolumeID) (uint64, error) {
	for {
		sum, err := f.tryChecksum(class, v)
		if !errors.Is(err, fs.ErrClosed) { // as in ReadAs
			return sum, err
		}
	}
}

func (f *Folder) tryChecksum(class disktime.Class, v ais.VolumeID) (uint64, error) {
	header, err := f.HeaderAs(class, v)
	if err != nil {
		return 0, err
	}
	one, _, err := f.use(v)
	if err != nil {
		return 0, err
	}
	defer f.unuse(one)
	open, err := f.handleOf(one)
	if err != nil {
		return 0, err
	}
	table := make([]byte, header.FileSize()-header.end())
	_, err = disk.As(open.File, class).ReadAt(table, header.end())
	if err == nil {
		err = header.checkTail(table)
	}
	if err == nil {
		return checksumOf(table), nil
	}
	if !errors.Is(err, fs.ErrClosed) {
		f.markDamaged(one)
	}
	return 0, ais.Errorf(ais.Corrupt, "shard %s in %s: %w", v, f.dir, err)
}
