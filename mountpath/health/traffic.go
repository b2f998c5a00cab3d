package health

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// The page cache goes on serving while a disk hangs. So operations prove progress only if they took cachedMost each, and
// waitedLeast more in all.
const (
	cachedMost  = time.Millisecond
	waitedLeast = 100 * time.Millisecond
)

// traffic is what the work of a disk says.
type traffic struct {
	now     disk.Work
	atProbe disk.Work   // when the last probe began
	moved   ais.Instant // when an operation last ended, or none was under way
	used    ais.Instant // when data last moved

	minor     int64 // faults within the minute that began at minorFrom, or since they were forgiven
	minorFrom ais.Instant
}

// Worked notes what a disk has done so far. It is to be told all the time, of disks out of service too.
func (j *Judge) Worked(now ais.Instant, id ais.MountpathID, w disk.Work) {
	p := j.find(id)
	if p == nil {
		return
	}
	t := &p.work
	if w.Ended < t.now.Ended {
		*t = traffic{} // it is counted anew
	}
	if p.watched() && w.Major > t.now.Major {
		p.broken = w.Err
	}
	if now-t.minorFrom >= ais.Instant(minorSpan) {
		t.minor, t.minorFrom = 0, now
	}
	t.minor += w.Minor - t.now.Minor
	if w.Ended != t.now.Ended || w.Begun == w.Ended {
		t.moved = now
	}
	timed := w.Timed - t.now.Timed
	if timed > 0 && w.Spent-t.now.Spent >= waitedLeast+time.Duration(timed)*cachedMost {
		p.progressed = now
	}
	if differs(t.now, w) {
		t.used = now
		j.use(now, p)
	}
	t.now = w
}

// differs reports whether data has moved, or failed to. Other operations, such as asking for the free space, need no disk.
func differs(a, b disk.Work) bool {
	return a.Read != b.Read || a.Written != b.Written || a.Minor != b.Minor || a.Unreadable != b.Unreadable
}

// forgive forgets the minor faults.
func (t *traffic) forgive() { t.minor = 0 }

// readFailed reports whether a read has failed since the last probe began.
func (t *traffic) readFailed() bool { return t.now.Unreadable > t.atProbe.Unreadable }

// stalled reports whether operations are under way, and none ends.
func (t *traffic) stalled(now ais.Instant) bool {
	return t.now.Begun > t.now.Ended && now-t.moved >= ais.Instant(stalledAfter)
}
