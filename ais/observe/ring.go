package observe

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
)

const (
	entriesMax    = 2000
	entryBytesMax = 4 << 10 // of the message and all values; the rest is cut
)

// Message is one log message.
type Message struct {
	Time    time.Time
	Level   slog.Level
	Message string
	Fields  map[string]string
}

// Messages is consecutive entries, oldest first.
type Messages struct {
	Entries []Message
	Cursor  string // where to continue
	More    bool   // there are entries after Cursor already
	Missed  bool   // entries after the given cursor were overwritten, or the process has restarted
}

// Ring holds the last entries. It is safe for concurrent use.
type Ring struct {
	id string // tells the cursors of this process from those of an earlier one

	mu      sync.Mutex
	entries []Message // entry number n is at n % entriesMax
	next    uint64
}

// NewRing returns an empty ring.
func NewRing() *Ring { return &Ring{id: strconv.FormatUint(rand.Uint64(), 16)} }

// Tee returns a logger that writes to log and to the ring. The ring keeps level info and above, and debug if log does.
func (r *Ring) Tee(log *slog.Logger) *slog.Logger {
	return slog.New(slog.NewMultiHandler(log.Handler(), handler{ring: r, beside: log.Handler()}))
}

func (r *Ring) add(e Message) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.entries) < entriesMax {
		r.entries = append(r.entries, e)
	} else {
		r.entries[r.next%entriesMax] = e
	}
	r.next++
}

// Read returns up to limit entries of at least a level: those after a cursor, or the last ones if it is "". The caller
// must not change their fields.
func (r *Ring) Read(cursor string, limit int, least slog.Level) (page Messages, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n := r.next - uint64(len(r.entries))
	if cursor != "" {
		id, text, _ := strings.Cut(cursor, "-")
		after, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return page, ais.Errorf(ais.Invalid, "cursor %.40q: use the cursor of an earlier reply for the same log", cursor)
		}
		if page.Missed = id != r.id || after < n || after > r.next; !page.Missed {
			n = after
		}
	}
	for ; n < r.next && (cursor == "" || len(page.Entries) < limit); n++ {
		if e := r.entries[n%entriesMax]; e.Level >= least {
			page.Entries = append(page.Entries, e)
		}
	}
	page.Entries = page.Entries[max(len(page.Entries)-limit, 0):]
	page.Cursor, page.More = fmt.Sprintf("%s-%d", r.id, n), n < r.next
	return page, nil
}

// handler implements slog.Handler.
type handler struct {
	ring   *Ring
	beside slog.Handler
	group  string      // "" or ends with a dot
	attrs  []slog.Attr // their keys include their groups
}

func (h handler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelInfo || h.beside.Enabled(ctx, level)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.attrs = slices.Clip(h.attrs)
	for _, a := range attrs {
		h.attrs = flatten(h.attrs, h.group, a)
	}
	return h
}

func (h handler) WithGroup(name string) slog.Handler {
	h.group += name + "."
	return h
}

func (h handler) Handle(_ context.Context, record slog.Record) error {
	attrs := slices.Clip(h.attrs)
	record.Attrs(func(a slog.Attr) bool {
		attrs = flatten(attrs, h.group, a)
		return true
	})
	room := entryBytesMax
	take := func(s string) string {
		if len(s) > room {
			s = s[:room] + "[cut]"
		}
		room = max(room-len(s), 0)
		return s
	}
	e := Message{Time: record.Time.UTC(), Level: record.Level, Message: take(record.Message), Fields: make(map[string]string, len(attrs))}
	for _, a := range attrs {
		e.Fields[a.Key] = take(a.Value.String())
	}
	h.ring.add(e)
	return nil
}

// flatten appends a, or the members of a group with dotted keys.
func flatten(to []slog.Attr, group string, a slog.Attr) []slog.Attr {
	value := a.Value.Resolve()
	if value.Kind() != slog.KindGroup {
		return append(to, slog.Attr{Key: group + a.Key, Value: value})
	}
	if a.Key != "" {
		group += a.Key + "."
	}
	for _, member := range value.Group() {
		to = flatten(to, group, member)
	}
	return to
}
