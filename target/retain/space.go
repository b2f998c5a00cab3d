package retain

import (
	"time"

	"github.com/ais/ais"
)

// Space is the size of some versions of a bucket, by what keeps them.
type Space struct {
	NoncurrentBytes int64
	UndoBytes       int64           // the part of NoncurrentBytes that undo keeps
	SnapshotBytes   int64           // the part of NoncurrentBytes that any snapshot keeps
	Snapshots       []SnapshotSpace // in the order of the bucket's snapshots
}

// SnapshotSpace is the part of a Space that one snapshot has.
type SnapshotSpace struct {
	Bytes           int64
	NoncurrentBytes int64 // the part of Bytes that has been overwritten or deleted
	ExclusiveBytes  int64 // the part of NoncurrentBytes that no other snapshot has
}

// Measure adds up a page of a listing of versions. previous is the last entry of the pages before it, or the zero entry.
func Measure(b *ais.Bucket, now time.Time, previous ais.ListEntry, page []ais.ListEntry) Space {
	s := Space{Snapshots: make([]SnapshotSpace, len(b.Snapshots))}
	for _, e := range page {
		v := Version{ID: e.Version}
		if e.Name == previous.Name {
			v.Next = &Successor{ID: previous.Version, ModifiedUnix: previous.ModifiedUnix}
		}
		if !e.DeleteMarker {
			s.add(b, now, v, e.Size)
		}
		previous = e
	}
	return s
}

func (s *Space) add(b *ais.Bucket, now time.Time, v Version, size int64) {
	first, end := v.span(b)
	holders := s.Snapshots[first:end]
	for i := range holders {
		holders[i].Bytes += size
	}
	if v.Next == nil {
		return
	}
	s.NoncurrentBytes += size
	if v.Undoable(b, now) {
		s.UndoBytes += size
	}
	if len(holders) > 0 {
		s.SnapshotBytes += size
	}
	for i := range holders {
		holders[i].NoncurrentBytes += size
	}
	if len(holders) == 1 {
		holders[0].ExclusiveBytes += size
	}
}
