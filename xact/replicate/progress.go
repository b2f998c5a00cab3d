package replicate

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/siteorder"
)

// Bounds of what the control state holds for one bucket.
const (
	failedMax  = 40
	skippedMax = 20
	reasonMax  = 300
)

const (
	retryMin    = 5 * time.Second
	retryMax    = time.Hour   // between attempts at a key
	runRetryMax = time.Minute // between attempts at a destination that is down
	// lateAfter is how long a request without an answer may still take effect: S3 refuses an older signature.
	lateAfter = 15 * time.Minute
)

// progress is control.Replication.Progress. Times are Unix seconds, and 0 is none.
//
// Every change before Cursor is at the destination, or its key is in Failed or Skipped, or it is after the cursor of
// Overflow, Backlog or Replay.
type progress struct {
	Cursor     string `json:"cursor,omitempty"`
	CursorTime int64  `json:"cursor_time,omitempty"`
	URL        string `json:"url,omitempty"` // of the remote that Cursor holds for

	Mode       string         `json:"mode,omitempty"`
	Obstacle   string         `json:"obstacle,omitempty"` // why Mode is modeCurrent
	Peer       siteorder.Site `json:"peer,omitempty"`     // the destination, if it is an ais cluster
	PeerLosses string         `json:"peer_losses,omitempty"`
	Mutual     bool           `json:"mutual,omitempty"` // Peer replicates to this bucket
	Ring       bool           `json:"ring,omitempty"`   // Peer replicates to this bucket through others
	// GreetedAs is the revision of the bucket whose settings Peer knows.
	GreetedAs ais.ControlIndex `json:"greeted_as,omitempty"`

	KeepsReceipts bool     `json:"keeps_receipts,omitempty"` // of Peer
	Receipts      receipts `json:"receipts,omitzero"`
	Tally         tally    `json:"tally,omitzero"`

	// Behind is a time up to which all changes are before Cursor. It is 0 if no later change is known.
	Behind int64 `json:"behind,omitempty"`
	// Sample was the end of the feed at SampleTime. It advances Behind while the job never catches up.
	Sample     feed.Position `json:"sample,omitzero"`
	SampleTime int64         `json:"sample_time,omitempty"`

	// History changes when the cluster gives up data as lost.
	History history `json:"history,omitzero"`
	// DeletesAfter is the position after which deletions are replicated. It is feed.End during the pass after a loss.
	DeletesAfter feed.Position `json:"deletes_after,omitzero"`
	// LossEnded, unless zero, is the position after which clients have made every deletion since the last loss. Those count
	// too. A recovery also moves older tombstones there, but their stamps show that.
	LossEnded feed.Position `json:"loss_ended,omitzero"`

	Failed      []entry `json:"failed,omitempty"`
	Skipped     []entry `json:"skipped,omitempty"`
	SkippedMore bool    `json:"skipped_more,omitempty"`
	Missing     entry   `json:"missing,omitzero"` // what the last spot check did not find

	Overflow *rewind  `json:"overflow,omitempty"` // covers the failures for which Failed had no room
	Backlog  *rewind  `json:"backlog,omitempty"`  // covers the large objects that the run has not yet sent
	Late     []rewind `json:"late,omitempty"`     // at most two; they cover what a late request could undo
	Replay   *rewind  `json:"replay,omitempty"`   // is being read, beside Cursor

	Running   bool   `json:"running,omitempty"`  // a run has begun and not ended
	Ended     int64  `json:"ended,omitempty"`    // the last run
	Failures  int    `json:"failures,omitempty"` // runs in a row
	Error     string `json:"error,omitempty"`
	ErrorTime int64  `json:"error_time,omitempty"`

	PruneNeeded bool `json:"prune_needed,omitempty"` // the destination may have missed deletions
	DataLost    bool `json:"data_lost,omitempty"`    // it may have objects that this bucket has lost, and does not send them back
}

type history struct {
	Epoch      ais.ControlIndex `json:"epoch"`
	Generation ais.Generation   `json:"generation"`
}

// entry is a key that was not replicated.
type entry struct {
	Name    string `json:"name"`
	Deleted []byte `json:"deleted,omitempty"` // item.Deleted
	From    string `json:"from,omitempty"`    // a cursor before the changes that were not replicated
	Reason  string `json:"reason"`
	Since   int64  `json:"since"`
	Tries   int    `json:"tries,omitempty"`
	At      int64  `json:"at,omitempty"` // the next attempt
}

// rewind is a place from which the feed must be read again.
type rewind struct {
	Cursor string `json:"cursor"`
	At     int64  `json:"at,omitempty"`    // when to start
	Since  int64  `json:"since,omitempty"` // the first failure that it covers
	Tries  int    `json:"tries,omitempty"`

	Behind    int64 `json:"behind,omitempty"`    // the time of the oldest unsent change that it covers
	Overwrite bool  `json:"overwrite,omitempty"` // as in order
	Refills   bool  `json:"refills,omitempty"`   // the destination may lack what it has once had
}

// progressOf reads a record. Unreadable progress counts as none, so the replication starts over.
func progressOf(record *control.Replication) *progress {
	p := new(progress)
	if json.Unmarshal([]byte(record.Progress), p) != nil {
		return new(progress)
	}
	return p
}

func (p *progress) String() string {
	text, _ := json.Marshal(p) // no field can fail
	return string(text)
}

func backoff(tries int, most time.Duration) int64 {
	return int64(min(retryMin<<min(max(tries-1, 0), 20), most) / time.Second)
}

func reason(err error) string {
	text := err.Error()
	return strings.ToValidUTF8(text[:min(len(text), reasonMax)], "")
}

// deletion returns the newest deletion of a key that is still to be replicated.
func (p *progress) deletion(name string) (newest ais.Stamp) {
	for _, list := range [][]entry{p.Failed, p.Skipped} {
		for _, e := range list {
			if e.Name == name {
				copy(newest[:], e.Deleted)
			}
		}
	}
	return newest
}

// lists reports whether a key is named as failed or skipped.
func (p *progress) lists(name string) bool {
	named := func(e entry) bool { return e.Name == name }
	return slices.ContainsFunc(p.Failed, named) || slices.ContainsFunc(p.Skipped, named)
}

// note records the outcome for a key of the page after from. It reports false for a failure that does not fit.
func (p *progress) note(b *ais.Bucket, it item, from string, outcome error, now int64) (kept bool) {
	e, listed := entry{Name: it.Name, From: from, Since: now}, p.lists(it.Name)
	forget := func(old entry) bool {
		if old.Name == it.Name {
			e.Since, e.Tries = old.Since, old.Tries
			e.From = earlier(b, e.From, old.From)
		}
		return old.Name == it.Name
	}
	if p.Failed, p.Skipped = slices.DeleteFunc(p.Failed, forget), slices.DeleteFunc(p.Skipped, forget); outcome == nil {
		return true
	}
	if e.Reason = reason(outcome); !ais.Stamp(it.Deleted).IsZero() {
		e.Deleted = it.Deleted[:]
	}
	if ais.NounOf(outcome) == nounSkipped {
		if len(p.Skipped) < skippedMax && len(p.Skipped)+len(p.Failed) < skippedMax+failedMax {
			p.Skipped = append(p.Skipped, e)
		} else {
			p.SkippedMore = true
			p.PruneNeeded = p.PruneNeeded || e.Deleted != nil // nothing keeps its tombstone
		}
		return true
	}
	p.Error, p.ErrorTime = e.Reason, now
	if len(p.Failed) >= failedMax && !listed {
		return false
	}
	e.Tries++
	e.At = now + backoff(e.Tries, retryMax)
	p.Failed = append(p.Failed, e)
	return true
}

// earlier returns the earlier of two cursors.
func earlier(b *ais.Bucket, x, y string) string {
	if positionOf(y, b).Less(positionOf(x, b)) {
		return y
	}
	return x
}

func positionOf(cursor string, b *ais.Bucket) feed.Position {
	at, _, _ := feed.Span(cursor, b) // the empty cursor is at zero
	return at
}

// settled returns the cursor before which every change is at the destination, or listed.
func (p *progress) settled(b *ais.Bucket) string {
	cursor := p.Cursor
	for _, r := range []*rewind{p.Overflow, p.Backlog, p.Replay} {
		if r != nil {
			cursor = earlier(b, cursor, r.Cursor)
		}
	}
	return cursor
}

// resume has the large objects found again that the last run has left.
func (p *progress) resume(b *ais.Bucket) {
	left := p.Backlog
	if p.Backlog = nil; left == nil {
		return
	}
	r := cmp.Or(p.Replay, left)
	r.Cursor, r.Behind, r.Overwrite = earlier(b, r.Cursor, left.Cursor), min(cmp.Or(r.Behind, left.Behind), left.Behind), r.Overwrite || left.Overwrite
	p.Replay = r
}

// overflow schedules a replay for a failure in the page after from.
func (p *progress) overflow(b *ais.Bucket, from rewind, now int64) {
	next := rewind{Cursor: from.Cursor, Since: from.Since, Tries: from.Tries + 1}
	if next.Since == 0 {
		next.Since = now
	}
	if old := p.Overflow; old != nil {
		next.Cursor, next.Since, next.Tries = earlier(b, old.Cursor, next.Cursor), min(old.Since, next.Since), max(old.Tries, next.Tries)
		next.At = old.At
	} else {
		next.At = now + backoff(next.Tries, retryMax)
	}
	p.Overflow = &next
}

// doubt schedules a replay of the changes after Cursor, for when the requests that are in flight can no longer land.
// Only the second replay is ever postponed, so constant doubts cannot prevent all of them.
func (p *progress) doubt(now int64) {
	at := now + int64(lateAfter/time.Second)
	if len(p.Late) == 2 {
		p.Late[1].At = at
		return
	}
	p.Late = append(p.Late, rewind{Cursor: p.Cursor, At: at})
}

// doubtBacklog is doubt for a run that has read on while large objects were in flight.
func (p *progress) doubtBacklog(b *ais.Bucket, backlog *rewind, now int64) {
	if p.doubt(now); backlog != nil {
		last := &p.Late[len(p.Late)-1]
		last.Cursor = earlier(b, last.Cursor, backlog.Cursor)
	}
}

// startReplay starts a rewind that is due, unless one is being read.
func (p *progress) startReplay(now int64) {
	switch {
	case p.Replay != nil:
	case len(p.Late) > 0 && p.Late[0].At <= now:
		p.Replay, p.Late = new(p.Late[0]), p.Late[1:]
	case p.Overflow != nil && p.Overflow.At <= now:
		p.Replay, p.Overflow = p.Overflow, nil
	}
}

// resync has all keys compared again, beside the new changes.
func (p *progress) resync(overwrite bool) {
	if p.Replay == nil {
		p.Replay = new(rewind)
	}
	p.Replay.Cursor, p.Replay.Overwrite, p.SkippedMore, p.Missing = "", overwrite || p.Replay.Overwrite, false, entry{}
	p.Replay.Refills = true
}

// replayFrom has the changes after a cursor sent again.
func (p *progress) replayFrom(b *ais.Bucket, cursor string) {
	if p.Replay == nil {
		p.Replay = &rewind{Cursor: cursor}
	}
	p.Replay.Cursor = earlier(b, p.Replay.Cursor, cursor)
	p.Replay.Refills = true
}

// lose notes that the destination may have changes which this bucket has lost.
func (p *progress) lose() { p.DataLost = !p.getsBack() }

// getsBack reports whether whatever the destination has comes to this bucket.
func (p *progress) getsBack() bool { return p.Mutual || p.Ring }

// restart begins a full pass, after the feed has refused Cursor. That pass is not told of all deletions.
func (p *progress) restart() {
	p.Cursor, p.Overflow, p.Replay, p.SampleTime, p.SkippedMore = "", nil, nil, 0, false
	p.Tally = tally{}
}

// endOfLoss returns progress.LossEnded, given the history before the loss. It is zero if the loss has not recorded its end.
func (h history) endOfLoss(v *control.View, state feed.State) feed.Position {
	unrecorded := state.Epoch != h.Epoch && state.Restarted == (feed.Position{})
	if unrecorded || v.Level() < feature.MarkedRestamps {
		return feed.Position{}
	}
	end := feed.Beginning(v.Map().Generation(), 0)
	if end.Less(state.Restarted) {
		return state.Restarted
	}
	return end
}

// resting reports whether the last run failed too recently for another.
func (p *progress) resting(now int64) bool {
	apart := max(now-p.Ended, p.Ended-now) // the clock may have been ahead
	return p.Failures > 0 && apart < backoff(p.Failures, runRetryMax)
}

// hasWork reports whether a job has something to do even if the feed has no new change.
func (p *progress) hasWork(now int64) bool {
	return p.Behind != 0 || p.Failures > 0 || p.Replay != nil || p.Backlog != nil || p.Overflow != nil && p.Overflow.At <= now ||
		len(p.Late) > 0 && p.Late[0].At <= now || slices.ContainsFunc(p.Failed, func(e entry) bool { return e.At <= now })
}

// failedMore reports whether there are failures that Failed does not name.
func (p *progress) failedMore() bool {
	return p.Overflow != nil || p.Replay != nil && p.Replay.Since != 0
}

// lag returns the age in seconds of the oldest change that is known not to be at the destination.
func (p *progress) lag(now int64) (seconds int64) {
	since := func(t int64) {
		if t != 0 {
			seconds = max(seconds, now-t)
		}
	}
	since(p.Behind)
	for _, e := range p.Failed {
		since(e.Since)
	}
	for _, r := range []*rewind{p.Overflow, p.Backlog, p.Replay} {
		if r != nil {
			since(r.Behind)
			since(r.Since)
		}
	}
	return seconds
}
