package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
)

// An entry is an object version, a delete marker or a tombstone. Every entry enters the index through addEntry and leaves it
// through removeEntry, whatever the cause: a write, replay, a floor or vacuum. A replaced entry is removed before its successor
// is added. Moving a record, or making a version current or noncurrent, calls neither.
//
// Rows that are derived from entries are maintained here, in the same batch. Both functions overwrite b.key and b.val.

// addEntry adds the slot log row and the derived rows of an entry. What the row lacks follows through addTags and addWriteList.
func (b *batch) addEntry(slot ais.Slot, bucket ais.BucketID, name string, e *row) {
	b.key = logKey(b.key[:0], slot, e.Copies, e.Modified)
	b.val = appendLogEntry(b.val[:0], bucket, e.version(), name)
	b.set()
	b.account(slot, e.Copies, entryHash(b.scratch, bucket, name, e), e.Modified, +1)
	b.count(slot, bucket, e.usage(+1))
	b.key = changeKey(b.key[:0], bucket, feed.PositionOf(e.Modified, slot))
	b.val = appendChange(b.val[:0], e.version(), name)
	b.set()
	if e.sharing() {
		b.key, b.val = shareKey(b.key[:0], e), b.val[:0]
		b.set()
	}
}

// removeEntry removes what addEntry, addTags and addWriteList added.
func (b *batch) removeEntry(slot ais.Slot, bucket ais.BucketID, name string, x *row) {
	b.key = logKey(b.key[:0], slot, x.Copies, x.Modified)
	b.del()
	b.account(slot, x.Copies, entryHash(b.scratch, bucket, name, x), x.Modified, -1)
	b.count(slot, bucket, x.usage(-1))
	b.key = changeKey(b.key[:0], bucket, feed.PositionOf(x.Modified, slot))
	b.del()
	if x.sharing() {
		b.key = shareKey(b.key[:0], x)
		b.del()
	}
	b.removeTags(bucket, name, x)
	b.removeWriteList(x)
}
