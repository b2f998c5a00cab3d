package importbucket

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/ais/ais/xact/job"
)

const (
	loggedMax     = 1000    // versions that a run names in the log
	rememberedMax = 100_000 // failed keys that a run counts only once
)

// window moves the checkpoint over keys that end in any order. It holds only those in progress, so a slow key delays
// the checkpoint, but no other key. It is safe for concurrent use.
type window struct {
	task *job.Task
	log  *slog.Logger

	mu       sync.Mutex
	open     []*stretch // in the order of the listing
	logged   int
	failures map[[digestSize]byte]bool
}

// stretch is a key in progress, and the keys that have ended between it and the next one.
type stretch struct {
	key     string
	reached string // the last key that can be a checkpoint, or ""
	// The versions that failed count with the checkpoint, so that a later run does not count them again.
	left     int
	firstKey string
	first    error
}

func (w *window) begin(key string, checkpoint bool) *stretch {
	s := &stretch{key: key}
	if checkpoint && utf8.ValidString(key) { // the checkpoint is stored as JSON
		s.reached = key
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open = append(w.open, s)
	return s
}

// end records the versions of a key that are not as at the source.
func (w *window) end(s *stretch, problems []error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(problems) > 0 && w.note(s.key, problems) {
		s.left, s.firstKey, s.first = s.left+len(problems), s.key, problems[0]
	}
	at := slices.Index(w.open, s)
	if w.open = slices.Delete(w.open, at, at+1); at > 0 {
		before := w.open[at-1]
		if before.left == 0 {
			before.firstKey, before.first = s.firstKey, s.first
		}
		before.reached, before.left = cmp.Or(s.reached, before.reached), before.left+s.left
		return
	}
	for range s.left {
		w.task.Leave(s.firstKey, s.first) // the task keeps only the first
	}
	if s.reached != "" {
		w.task.Reached(s.reached)
	}
}

// note logs the problems of a key, and reports false instead if the key has failed before.
func (w *window) note(key string, problems []error) bool {
	id := [digestSize]byte(digest(key))
	if w.failures[id] {
		return false
	}
	if w.failures == nil {
		w.failures = map[[digestSize]byte]bool{}
	}
	if len(w.failures) < rememberedMax {
		w.failures[id] = true
	}
	for _, problem := range problems {
		if w.logged++; w.logged <= loggedMax {
			w.log.Warn("object not imported", "key", key, "error", problem)
		}
	}
	return true
}

func (w *window) failed(key string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failures[[digestSize]byte(digest(key))]
}
