package volume

// CopiedBytes returns how much of an item's size is copied with its first record: nothing if the contents are in a coded
// set, and else all. s has the item's extents, or is nil. The figure only shows progress, so what is unknown counts as all.
func CopiedBytes(s *Store, record []byte, size int64) int64 {
	if IsReference(record) {
		return 0
	}
	writes, _ := CommitWrites(record)
	if len(writes) == 0 || s == nil || s.enter() != nil {
		return size
	}
	defer s.leave()
	if s.isCoded(writes) {
		return 0
	}
	return size
}

// isCoded goes by the first extent of an item.
func (ix *index) isCoded(writes []WriteRange) bool {
	first, found, _ := ix.extentAt(ix.db, writes[0].Write, 0)
	return found && first.Place.Volume.Coded()
}
