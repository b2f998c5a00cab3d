//go:build linux

package auditlog

import (
	"bytes"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/disk"
)

const (
	queueBytesMax = 4 << 20
	syncEvery     = time.Second
)

// Config says where a log is stored.
type Config struct {
	FS        disk.FS
	Dir, Name string
	Size      func() int64 // bytes that all files of the log may take; at least 8 MiB, so that every line fits a file
	Log       *slog.Logger
}

// Log is one series of files. It is safe for concurrent use.
type Log struct {
	files files
	log   *slog.Logger
	wake  chan struct{}

	mu struct {
		sync.Mutex
		queue   []byte
		handled chan struct{} // closed when queue has been written or dropped
	}

	written, overflowed, failed atomic.Int64 // lines

	// Owned by Run.
	reported int64 // dropped lines that a gap record accounts for
	failing  bool
}

// Stats counts lines since the start.
type Stats struct {
	Written     int64
	Overflowed  int64 // dropped because the queue was full
	Failed      int64 // dropped because a write failed
	QueuedBytes int
}

// New returns a log. It touches no file until Run has something to write.
func New(c Config) *Log {
	l := &Log{log: c.Log, wake: make(chan struct{}, 1)}
	l.files = files{fs: c.FS, dir: c.Dir, name: c.Name, size: c.Size}
	l.mu.handled = make(chan struct{})
	return l
}

// Append queues a record. The channel is closed once the write has been attempted; it is nil if the record was dropped.
func (l *Log) Append(r *Record) <-chan struct{} {
	line, err := Line(r)
	if err != nil {
		l.failed.Add(1)
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.mu.queue)+len(line) > queueBytesMax {
		l.overflowed.Add(1)
		return nil
	}
	l.mu.queue = append(l.mu.queue, line...)
	select {
	case l.wake <- struct{}{}:
	default:
	}
	return l.mu.handled
}

// Stats returns the current counts.
func (l *Log) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Stats{Written: l.written.Load(), Overflowed: l.overflowed.Load(), Failed: l.failed.Load(), QueuedBytes: len(l.mu.queue)}
}

// Run writes queued lines until ctx ends, and then those that are left. Disk errors do not end it.
func (l *Log) Run(ctx context.Context) error {
	var syncDue <-chan time.Time
	for {
		select {
		case <-l.wake:
			l.flush()
			if syncDue == nil {
				syncDue = time.After(syncEvery)
			}
		case <-syncDue:
			syncDue = nil
			l.sync()
		case <-ctx.Done():
			l.flush()
			l.sync()
			return nil
		}
	}
}

func (l *Log) flush() {
	l.mu.Lock()
	batch, handled := l.mu.queue, l.mu.handled
	l.mu.queue, l.mu.handled = nil, make(chan struct{})
	l.mu.Unlock()
	defer close(handled)

	stored, err := 0, l.writeGap()
	if err == nil {
		stored, err = l.files.append(batch)
	}
	l.written.Add(countLines(batch[:stored]))
	l.failed.Add(countLines(batch[stored:]))
	if err != nil && !l.failing {
		l.log.Error("cannot write the audit log: lines are dropped until the disk accepts writes", "file", l.files.active(), "error", err)
	}
	l.failing = err != nil
}

// writeGap records how many lines were dropped since the last such record.
func (l *Log) writeGap() error {
	dropped := l.overflowed.Load() + l.failed.Load() - l.reported
	if dropped == 0 {
		return nil
	}
	line, err := Line(&Record{Time: time.Now().UTC(), Operation: OperationGap, Dropped: dropped})
	if err == nil {
		_, err = l.files.append(line)
	}
	if err == nil {
		l.reported += dropped
	}
	return err
}

func (l *Log) sync() {
	if err := l.files.sync(); err != nil && !l.failing {
		l.log.Error("cannot sync the audit log", "file", l.files.active(), "error", err)
	}
}

func countLines(b []byte) int64 { return int64(bytes.Count(b, []byte{'\n'})) }
