package disk

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/disk/disktime"
)

// Traffic counts what is done on a disk, for whoever judges its health. The zero value is ready. Counting
// a success takes no lock and no memory; most operations are not timed, so that it costs them next to nothing.
type Traffic struct {
	begun, ended  atomic.Int64
	read, written atomic.Int64
	timed, spent  atomic.Int64
	minor         atomic.Int64
	major         atomic.Pointer[majorFault]
	unreadable    readErrors

	scheduler  disktime.Scheduler
	requesting sync.Mutex // see requestInOrder
}

type majorFault struct {
	err   error
	count int64
}

// timedEvery is how many operations there are to one that is timed. The clock is asked twice for each.
const timedEvery = 16

// Work is what a Traffic has counted since it was made. All of it only grows.
type Work struct {
	Begun, Ended  int64         // operations; the difference is under way
	Read, Written int64         // bytes
	Timed         int64         // operations that were timed,
	Spent         time.Duration // and how long they took in all
	Minor, Major  int64         // faults
	Err           error         // the newest major fault

	Unreadable      int64 // errors of which IsUnreadable holds; they are no faults
	UnreadableFiles int64 // different files that had them
}

// Work gives the counts. Those of operations that end just now may lack something.
func (t *Traffic) Work() Work {
	w := Work{Ended: t.ended.Load(), Read: t.read.Load(), Written: t.written.Load(), Timed: t.timed.Load(),
		Spent: time.Duration(t.spent.Load()), Minor: t.minor.Load()}
	w.Begun = t.begun.Load() // after Ended: what is under way is never negative
	w.Unreadable, w.UnreadableFiles = t.unreadable.counts()
	if m := t.major.Load(); m != nil {
		w.Major, w.Err = m.count, m.err
	}
	return w
}

// Note counts an error that happened on the disk. Watch does it by itself; this is for errors that came
// another way.
func (t *Traffic) Note(err error) {
	name, unreadable := unreadableFile(err)
	if unreadable {
		t.unreadable.add(name)
		return
	}
	switch FaultOf(err) {
	case MinorFault:
		t.minor.Add(1)
	case MajorFault:
		t.noteMajor(err)
	}
}

func (t *Traffic) noteMajor(err error) {
	for {
		old := t.major.Load()
		next := &majorFault{err: err, count: 1}
		if old != nil {
			next.count += old.count
		}
		if t.major.CompareAndSwap(old, next) {
			return
		}
	}
}

// begin counts an operation; the time is zero if it is not timed.
func (t *Traffic) begin() (start time.Time) {
	if t.begun.Add(1)%timedEvery == 0 {
		start = time.Now()
	}
	return start
}

func (t *Traffic) end(start time.Time, err error) {
	if !start.IsZero() {
		t.spent.Add(int64(time.Since(start)))
		t.timed.Add(1)
	}
	t.ended.Add(1)
	if err != nil {
		t.Note(err)
	}
}
