package auditlog

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func newLog(dir string, size int64) *Log {
	return New(Config{FS: disk.OS(), Dir: dir, Name: "audit", Size: func() int64 { return size }, Log: slog.New(slog.DiscardHandler)})
}

// write stores records whose keys are the numbers from first to last.
func write(l *Log, first, last, padding int) {
	for i := first; i <= last; i++ {
		l.Append(&Record{Operation: "Test", Key: strconv.Itoa(i), Status: 200 + 203*(i%2), Document: strings.Repeat("x", padding)})
	}
	l.flush()
}

func read(t *testing.T, l *Log, cursor string, limit int, least slog.Level) (Page, []Record) {
	t.Helper()
	page, err := l.Read(cursor, limit, least)
	if err != nil {
		t.Fatal(err)
	}
	records := make([]Record, len(page.Entries))
	for i, e := range page.Entries {
		if err := json.Unmarshal(e.Line, &records[i]); err != nil {
			t.Fatal(err)
		}
	}
	return page, records
}

func wantKeys(t *testing.T, records []Record, first, last, step int) {
	t.Helper()
	var got, want []string
	for _, r := range records {
		got = append(got, r.Key)
	}
	for i := first; i <= last; i += step {
		want = append(want, strconv.Itoa(i))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got keys %v, want %v", got, want)
	}
}

func TestRotationBoundsTheSize(t *testing.T) {
	const size = 16 << 10
	dir := t.TempDir()
	l := newLog(dir, size)
	start, _ := read(t, l, "", 1, slog.LevelInfo)
	for i := range 10 {
		write(newLog(dir, size), 50*i+1, 50*i+50, 30) // as after a restart
		entries, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		var total int64
		for _, e := range entries {
			info, err := e.Info()
			if err != nil {
				t.Fatal(err)
			}
			total += info.Size()
		}
		if total > size {
			t.Fatalf("the files take %d bytes, want at most %d", total, size)
		}
	}
	_, records := read(t, l, "", 100, slog.LevelInfo)
	wantKeys(t, records, 401, 500, 1)
	if page, _ := read(t, l, start.Cursor, 1, slog.LevelInfo); !page.Missed {
		t.Error("a cursor into a deleted file is not reported")
	}
}

func TestFollowingSeesEveryLineOnce(t *testing.T) {
	l := newLog(t.TempDir(), 16<<10)
	page, all := read(t, l, "", 7, slog.LevelInfo)
	for i := range 10 {
		write(l, 40*i+1, 40*i+40, 30)
		for more := true; more; more = page.More {
			var records []Record
			if page, records = read(t, l, page.Cursor, 7, slog.LevelInfo); page.Missed {
				t.Fatal("lines were missed")
			}
			all = append(all, records...)
		}
	}
	wantKeys(t, all, 1, 400, 1)
}

func TestTailCrossesWindowsAndFilters(t *testing.T) {
	l := newLog(t.TempDir(), 64<<20)
	write(l, 1, 25, 100<<10)
	_, records := read(t, l, "", 100, slog.LevelWarn)
	wantKeys(t, records, 1, 25, 2)
}

func TestMalformedCursor(t *testing.T) {
	for _, cursor := range []string{"x", "1", "1--1", "1-9223372036854775807"} {
		if _, err := newLog(t.TempDir(), 1<<20).Read(cursor, 1, slog.LevelInfo); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("cursor %q: got %v, want Invalid", cursor, err)
		}
	}
}

func TestTornLineDoesNotSpoilTheNext(t *testing.T) {
	l := newLog(t.TempDir(), 1<<20)
	if err := os.WriteFile(l.files.active(), []byte(`{"time":"20`), 0o600); err != nil {
		t.Fatal(err)
	}
	page, _ := read(t, l, "", 10, slog.LevelInfo)
	write(l, 1, 2, 0)
	_, records := read(t, l, page.Cursor, 10, slog.LevelInfo)
	wantKeys(t, records, 1, 2, 1)
}

func TestFullDiskDropsLinesAndRecordsTheGap(t *testing.T) {
	l := newLog(t.TempDir(), 1<<20)
	if err := os.Symlink("/dev/full", l.files.active()); err != nil {
		t.Fatal(err)
	}
	write(l, 1, 2, 0)
	write(l, 3, 3, 0)
	if err := os.Remove(l.files.active()); err != nil {
		t.Fatal(err)
	}
	write(l, 4, 4, 0)
	if got, want := l.Stats(), (Stats{Written: 1, Failed: 3}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if _, r := read(t, l, "", 10, slog.LevelInfo); len(r) != 2 || r[0].Operation != OperationGap || r[0].Dropped != 3 || r[1].Key != "4" {
		t.Errorf("got %+v, want a gap of 3 and key 4", r)
	}
}

func TestStalledWriterDoesNotBlockAppend(t *testing.T) {
	l := newLog(t.TempDir(), 64<<20)
	record, queued := &Record{Operation: "Test", Document: strings.Repeat("x", 100<<10)}, int64(0)
	for l.Append(record) != nil {
		queued++
	}
	if s := l.Stats(); s.Overflowed != 1 || s.QueuedBytes > queueBytesMax {
		t.Errorf("got %+v, want one dropped line and a bounded queue", s)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := l.Run(ctx); err != nil || l.Stats().Written != queued {
		t.Errorf("at shutdown: got %v, %+v, want %d lines written", err, l.Stats(), queued)
	}
	if _, r := read(t, l, "", 10, slog.LevelError); len(r) != 1 || r[0].Dropped != 1 {
		t.Errorf("got %+v, want a gap of 1", r)
	}
}

func TestLineEscapesWhatIsNotPrintable(t *testing.T) {
	const key = "é\x1b[2J\x7f\u009b\u202e\n\U000e0001"
	line, err := Line(&Record{Key: key})
	var back Record
	if err != nil || json.Unmarshal(line, &back) != nil || back.Key != key {
		t.Fatalf("got %s, %v", line, err)
	}
	if strings.ContainsFunc(strings.TrimSuffix(string(line), "\n"), func(c rune) bool { return !unicode.IsPrint(c) }) {
		t.Errorf("got %q", line)
	}
}
