package consensus

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
)

// logQueue is the part of the log that is not durable yet. One write is in progress at a time, and all that arrives
// meanwhile is merged into the next. So a crash leaves the log as it was in memory at some earlier moment.
type logQueue struct {
	writing *logWrite // given to the driver; nil if there is none
	next    *logWrite // nil if there is none
}

// logWrite is one write of the log, with what waits for it.
type logWrite struct {
	batch raftlog.Batch
	votes bool          // it changes the term or the vote
	took  time.Duration // so far; counted in ticks, so that a paused process does not blame its disk

	messages []Message   // may be sent afterwards
	state    *checkpoint // is durable afterwards; nil if no newer one is
}

// checkpoint is the state after a committed entry.
type checkpoint struct {
	index uint64
	view  *control.View
	conf  *raftpb.ConfState
}

// open returns the write that takes further changes.
func (q *logQueue) open() *logWrite {
	if q.next == nil {
		q.next = &logWrite{}
	}
	return q.next
}

// last returns the write after which the whole log is durable, or nil if it is already.
func (q *logQueue) last() *logWrite {
	if q.next != nil {
		return q.next
	}
	return q.writing
}

// begin returns the batch to write now, or nil.
func (q *logQueue) begin() *raftlog.Batch {
	if q.writing != nil || q.next == nil {
		return nil
	}
	q.writing = q.next
	q.next = nil
	return &q.writing.batch
}

// end removes the write in progress and returns it, or nil if there is none.
func (q *logQueue) end() *logWrite {
	w := q.writing
	q.writing = nil
	return w
}

// install replaces the log by a received snapshot.
func (w *logWrite) install(s *raftpb.Snapshot) {
	meta := s.GetMetadata()
	w.batch.Snapshot = &raftlog.Snapshot{Index: meta.GetIndex(), Term: meta.GetTerm(), Conf: meta.GetConfState(), Data: s.GetData()}
	w.batch.Entries = nil
	w.batch.Compact = nil
}

// append replaces the log from the first of the entries on.
func (w *logWrite) append(entries []*raftpb.Entry) {
	replaced := func(e *raftpb.Entry) bool { return e.GetIndex() >= entries[0].GetIndex() }
	w.batch.Entries = append(slices.DeleteFunc(w.batch.Entries, replaced), entries...)
}
