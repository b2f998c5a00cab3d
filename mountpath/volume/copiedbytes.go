package volume

import "github.com/ais/ais/mountpath/volume/format"

// CopiedBytes returns how much of an item's size is copied with its first record: nothing if the contents are in a coded
// set, and else all that compression has left. s has the item's extents, or is nil. The figure only shows progress, so what
// is unknown counts as all.
func CopiedBytes(s *Store, record []byte, size int64) int64 {
	head, _, err := format.DecodeHead(record, 0, 0)
	if err != nil {
		return size
	}
	if head.Type == format.TypeReference {
		return 0
	}
	writes, _ := CommitWrites(record)
	if len(writes) == 0 {
		return size - head.Saved(&format.Meta{})
	}
	if s != nil && s.enter() == nil {
		defer s.leave()
		if s.isCoded(writes) {
			return 0
		}
	}
	meta, _ := format.DecodeMeta(head.Meta)
	return size - head.Saved(&meta)
}

// isCoded goes by the first extent of an item.
func (ix *index) isCoded(writes []WriteRange) bool {
	first, found, _ := ix.extentAt(ix.db, writes[0].Write, 0)
	return found && first.Place.Volume.Coded()
}
