package rollback

import (
	"time"

	"github.com/ais/ais"
)

// moment is a point in the history of a bucket: a cut, or without one a time.
type moment struct {
	cut  ais.Cut
	time time.Time
	// undeleted replaces both. Each key then has its own moment: the last at which it had an object.
	undeleted bool
}

// follows reports whether a version existed at the moment.
func (m moment) follows(e *ais.ListEntry) bool {
	if m.undeleted {
		return !e.DeleteMarker
	}
	if m.cut.IsZero() {
		return e.ModifiedUnix <= m.time.UnixMilli()
	}
	return m.cut.Follows(e.Version)
}

// keyHistory has the newest version of a key at three moments. Each is nil if the key had none, and may be a delete marker.
type keyHistory struct {
	key    string
	wanted *ais.ListEntry // at the moment to return to
	start  *ais.ListEntry // when the rollback began
	newest *ais.ListEntry
}

func isObject(e *ais.ListEntry) bool { return e != nil && !e.DeleteMarker }

// differs reports whether the key showed something else than the wanted version when the rollback began.
func (h *keyHistory) differs() bool {
	return h.start != h.wanted && (isObject(h.start) || isObject(h.wanted))
}

// overtaken reports whether the key has a version from after the start, which may be the rollback's own.
func (h *keyHistory) overtaken() bool { return h.newest != h.start }

// sorter finds the keys that differ in a listing of versions. It holds three versions, however many a key has.
type sorter struct {
	to    moment
	began ais.Cut // zero in a preview, which has no later versions
	open  keyHistory
}

// page takes the next entries. It returns the finished keys that differ, and the last finished key or "".
func (s *sorter) page(entries []ais.ListEntry, last bool) (differing []keyHistory, finished string) {
	finish := func() {
		if s.open.differs() {
			differing = append(differing, s.open)
		}
		finished = s.open.key
		s.open = keyHistory{}
	}
	for i := range entries {
		if entries[i].Name != s.open.key {
			finish()
		}
		s.add(&entries[i])
	}
	if last {
		finish()
	}
	return differing, finished
}

// add takes the next older version of the open key.
func (s *sorter) add(e *ais.ListEntry) {
	h := &s.open
	if h.newest == nil {
		h.key = e.Name
		h.newest = e
	}
	if !s.began.IsZero() && !s.began.Follows(e.Version) {
		return // whatever its time says
	}
	if h.start == nil {
		h.start = e
	}
	if h.wanted == nil && s.to.follows(e) {
		h.wanted = e
	}
}
