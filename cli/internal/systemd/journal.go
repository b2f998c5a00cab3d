//go:build linux

package systemd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"syscall"
)

// IsJournal reports whether w is the stream that systemd has connected to the journal. A child inherits the variable also if its
// output is redirected, so the file is compared.
func IsJournal(w io.Writer, getenv func(string) string) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	if err != nil {
		return false
	}
	stat := info.Sys().(*syscall.Stat_t)
	return getenv("JOURNAL_STREAM") == fmt.Sprintf("%d:%d", stat.Dev, stat.Ino)
}

// priorities are those of syslog(3) for slog's levels, the highest level first.
var priorities = [...]struct {
	level  slog.Level
	prefix string
}{{slog.LevelError, "<3>"}, {slog.LevelWarn, "<4>"}, {slog.LevelInfo, "<6>"}, {slog.LevelDebug, "<7>"}}

// rank returns the index of a level in priorities.
func rank(level slog.Level) int {
	for i, p := range priorities {
		if level >= p.level {
			return i
		}
	}
	return len(priorities) - 1
}

// WithPriority returns a writer that puts the priority of a level before each line. Each write must begin a line.
func WithPriority(w io.Writer, level slog.Level) io.Writer {
	return prefixer{w, priorities[rank(level)].prefix}
}

type prefixer struct {
	w      io.Writer
	prefix string
}

func (p prefixer) Write(text []byte) (int, error) {
	var marked []byte
	for line := range bytes.Lines(text) {
		marked = append(marked, p.prefix...)
		marked = append(marked, line...)
	}
	if _, err := p.w.Write(marked); err != nil {
		return 0, err
	}
	return len(text), nil
}

// handler has one handler for each priority.
type handler [len(priorities)]slog.Handler

// NewHandler returns a handler whose lines have their priority. format makes a handler that writes each record in one call.
// w must be safe for concurrent use, as a file is.
func NewHandler(w io.Writer, format func(io.Writer) slog.Handler) slog.Handler {
	var h handler
	for i, p := range priorities {
		h[i] = format(WithPriority(w, p.level))
	}
	return h
}

func (h handler) Enabled(ctx context.Context, level slog.Level) bool {
	return h[rank(level)].Enabled(ctx, level)
}

func (h handler) Handle(ctx context.Context, r slog.Record) error {
	return h[rank(r.Level)].Handle(ctx, r)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	for i := range h {
		h[i] = h[i].WithAttrs(attrs)
	}
	return h
}

func (h handler) WithGroup(name string) slog.Handler {
	for i := range h {
		h[i] = h[i].WithGroup(name)
	}
	return h
}
