package disk

import (
	"slices"

	"golang.org/x/sys/unix"
)

// appendFile is a file on btrfs that grows by small synced appends.
//
// btrfs writes a changed block to a new place, and frees the old one only with its entire extent. An append that ends
// inside a block leaves that block to be changed by the next, so appends of 4,200 bytes take 8,192 each. Therefore the last,
// incomplete block gets an extent of its own, which the next append frees. A preallocated range is one extent, so
// nothing is preallocated.
//
// The attribute NOCOW would save the space too. But btrfs then keeps no checksums, and cannot repair the file from a mirror.
type appendFile struct{ *osFile }

func isBtrfs(fd int) bool {
	var st unix.Statfs_t
	return unix.Fstatfs(fd, &st) == nil && uint32(st.Type) == unix.BTRFS_SUPER_MAGIC
}

// WriteVec starts the writeback of the complete blocks, which ends their extent, before it writes the rest.
func (f appendFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	end := off
	for _, b := range bufs {
		end += int64(len(b))
	}
	lastBlock := end &^ (Alignment - 1)
	if lastBlock <= off || lastBlock == end {
		return f.osFile.WriteVec(bufs, off)
	}
	complete, rest := splitVector(bufs, int(lastBlock-off))
	first, err := f.osFile.WriteVec(complete, off)
	if err != nil {
		return first, err
	}
	_ = f.Writeback(off, lastBlock-off) // errors show at the sync
	second, err := f.osFile.WriteVec(rest, lastBlock)
	return first + second, err
}

// splitVector divides buffers after so many bytes, without changing them.
func splitVector(bufs [][]byte, at int) (before, after [][]byte) {
	for i, b := range bufs {
		if at < len(b) {
			return append(bufs[:i:i], b[:at]), slices.Concat([][]byte{b[at:]}, bufs[i+1:])
		}
		at -= len(b)
	}
	return bufs, nil
}

// Preallocate reserves nothing, but fails if the filesystem lacks the space now.
func (f appendFile) Preallocate(_, size int64) error {
	return f.callRange("preallocate", size, func() error {
		var st unix.Statfs_t
		if err := unix.Fstatfs(f.fd, &st); err != nil {
			return err
		}
		if int64(st.Bavail)*int64(st.Bsize) < size {
			return unix.ENOSPC
		}
		return nil
	})
}
