package notify

import (
	"cmp"
	"slices"
	"time"
)

// These bound the memory of a worker, whatever its backlog.
const (
	freshMax = 5000    // events in a window, of keys that have not failed
	retryMax = 1000    // and of keys that have
	lineMax  = 1000    // events of one key in a window
	heldMax  = 100_000 // failed keys that are remembered; further ones stay in the window, and can fill it
)

// holds are the keys whose first event has failed. Their events are passed over until a retry is due.
type holds map[keyHash]hold

type hold struct {
	due    time.Time
	pause  time.Duration
	listed bool // an event of the key was listed since the last prune
}

func (h holds) fail(key keyHash, now time.Time) {
	old, ok := h[key]
	if !ok && len(h) >= heldMax {
		return
	}
	pause := longer(old.pause)
	h[key] = hold{due: now.Add(pause), pause: pause}
}

func longer(pause time.Duration) time.Duration { return min(max(2*pause, lookEvery), pauseMax) }

// prune follows a listing of all events. It forgets the keys whose events an operator has deleted.
func (h holds) prune() {
	for key, held := range h {
		if !held.listed {
			delete(h, key)
			continue
		}
		held.listed = false
		h[key] = held
	}
}

// line is the first events of one key.
type line struct {
	events []event
	due    time.Time // of its retry; zero for a fresh key
}

func (l *line) fresh() bool { return l.due.IsZero() }

// window selects, from a listing that begins at the oldest event, those that may be sent now. If it has an event, it has
// all that were listed earlier for the same key.
type window struct {
	holds holds
	now   time.Time

	lines   []*line // by their first event
	byKey   map[keyHash]*line
	fresh   int
	retries int
	passed  int  // events that were listed and left out
	cut     bool // a line has reached lineMax
}

func newWindow(h holds, now time.Time) *window {
	return &window{holds: h, now: now, byKey: map[keyHash]*line{}}
}

func (w *window) full() bool { return w.fresh >= freshMax }

func (w *window) empty() bool { return len(w.lines) == 0 }

func (w *window) add(e event) {
	held, isHeld := w.holds[e.key]
	if isHeld {
		held.listed = true
		w.holds[e.key] = held
	}
	l := w.byKey[e.key]
	if isHeld && (held.due.After(w.now) || w.retries == retryMax) {
		w.passed++
		return
	}
	if l != nil && len(l.events) == lineMax {
		w.passed++
		w.cut = true
		return
	}
	if l == nil {
		l = &line{due: held.due}
		w.byKey[e.key] = l
		w.lines = append(w.lines, l)
	}
	l.events = append(l.events, e)
	if isHeld {
		w.retries++
	} else {
		w.fresh++
	}
}

// confirmed returns the lines in the order of sending: fresh keys, then the retries that have waited longest.
//
// A listing is no snapshot, so it can show an event and miss the one before. But that one was stored first, so the next
// listing shows it. Each line therefore ends before its first event that the earlier window lacks.
func (w *window) confirmed(earlier *window) (lines []*line) {
	known := map[string]bool{}
	for _, l := range earlier.lines {
		for _, e := range l.events {
			known[e.name] = true
		}
	}
	for _, l := range w.lines {
		slices.SortStableFunc(l.events, func(a, b event) int { return cmp.Compare(a.rank, b.rank) })
		if i := slices.IndexFunc(l.events, func(e event) bool { return !known[e.name] }); i >= 0 {
			l.events = l.events[:i]
		}
		if len(l.events) > 0 {
			lines = append(lines, l)
		}
	}
	slices.SortStableFunc(lines, func(a, b *line) int { return a.due.Compare(b.due) })
	return lines
}

// turn is the events of a line that are in one batch.
type turn struct {
	line       *line
	events     []event
	unanswered []event // after the batch
}

// nextBatch takes the events of the lowest rank from the first lines, until it has limit events or batchBytes.
func nextBatch(lines []*line, limit int) (batch []turn, rest []*line) {
	var count int
	var size int64
	hasRoom := func() bool { return count < limit && size < batchBytes }
	for len(lines) > 0 && hasRoom() {
		l := lines[0]
		n := 0
		for n < len(l.events) && l.events[n].rank == l.events[0].rank && hasRoom() {
			size += l.events[n].size
			count++
			n++
		}
		batch = append(batch, turn{line: l, events: l.events[:n]})
		l.events = l.events[n:]
		lines = lines[1:]
	}
	return batch, lines
}
