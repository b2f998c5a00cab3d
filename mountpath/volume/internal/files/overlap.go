package files

import "github.com/ais/ais/internal/disk"

// OverlapBytes is how much of a large append is copied into the page cache before the disk is told to start on it.
const OverlapBytes = 512 << 10

// writeOverlapped is WriteVec for bytes that will be synced. The disk writes the earlier ones while the later ones are copied.
func writeOverlapped(w disk.File, buffers [][]byte, off int64) error {
	size, first := 0, 0
	for i, b := range buffers {
		if size >= OverlapBytes {
			if _, err := w.WriteVec(buffers[first:i], off); err != nil {
				return err
			}
			end := off + int64(size)
			from := off &^ (disk.Alignment - 1)
			_ = w.Writeback(from, end&^(disk.Alignment-1)-from) // errors show at the sync; the last page is not complete yet
			off, size, first = end, 0, i
		}
		size += len(b)
	}
	_, err := w.WriteVec(buffers[first:], off)
	return err
}
