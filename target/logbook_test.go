package target

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

// logbook is a slog.Handler that counts messages. Unlike a queue, it misses none behind a flood of others.
type logbook struct {
	mu     sync.Mutex
	counts map[string]int
	logged chan struct{} // wakes the one waiter
}

func newLogbook() *logbook {
	return &logbook{counts: map[string]int{}, logged: make(chan struct{}, 1)}
}

func (*logbook) Enabled(context.Context, slog.Level) bool { return true }
func (l *logbook) WithAttrs([]slog.Attr) slog.Handler     { return l }
func (l *logbook) WithGroup(string) slog.Handler          { return l }

func (l *logbook) Handle(_ context.Context, r slog.Record) error {
	l.mu.Lock()
	l.counts[r.Message]++
	l.mu.Unlock()
	select {
	case l.logged <- struct{}{}:
	default:
	}
	return nil
}

// await takes one occurrence of a message, and reports whether there was one in time.
func (l *logbook) await(message string, patience time.Duration) bool {
	timeout := time.After(patience)
	for !l.take(message) {
		select {
		case <-l.logged:
		case <-timeout:
			return false
		}
	}
	return true
}

func (l *logbook) take(message string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.counts[message] == 0 {
		return false
	}
	l.counts[message]--
	return true
}
