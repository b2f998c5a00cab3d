package observe

import (
	"errors"
	"log/slog"
	"maps"
	"strconv"
	"strings"
	"testing"
)

func messages(t *testing.T, r *Ring, cursor string, limit int, least slog.Level) (Messages, string) {
	t.Helper()
	page, err := r.Read(cursor, limit, least)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, e := range page.Entries {
		all = append(all, e.Message)
	}
	return page, strings.Join(all, " ")
}

func TestTailAndFollow(t *testing.T) {
	r := NewRing()
	log := r.Tee(slog.New(slog.DiscardHandler))
	log.Debug("hidden")
	log.Warn("a")
	log.Info("b")
	log.Info("c")
	if _, got := messages(t, r, "", 2, slog.LevelWarn); got != "a" {
		t.Errorf("warnings: got %q", got)
	}
	page, got := messages(t, r, "", 2, slog.LevelDebug)
	if got != "b c" {
		t.Errorf("tail: got %q", got)
	}
	log.Info("d")
	log.Info("e")
	if page, got = messages(t, r, page.Cursor, 1, slog.LevelDebug); got != "d" || !page.More || page.Missed {
		t.Errorf("follow: got %q, %+v", got, page)
	}
	if restarted, _ := messages(t, NewRing(), page.Cursor, 1, slog.LevelDebug); !restarted.Missed {
		t.Error("a restart is not reported")
	}
	for i := range entriesMax {
		log.Info(strconv.Itoa(i))
	}
	if page, got = messages(t, r, page.Cursor, 2, slog.LevelDebug); got != "0 1" || !page.Missed {
		t.Errorf("after an overflow: got %q, missed %v", got, page.Missed)
	}
	if _, err := r.Read("nonsense", 1, slog.LevelInfo); err == nil {
		t.Error("a malformed cursor is accepted")
	}
}

func TestFieldsAreFlatAndBounded(t *testing.T) {
	r := NewRing()
	r.Tee(slog.New(slog.DiscardHandler)).With("node", 1).WithGroup("disk").
		Error("m", slog.Group("io", "error", errors.New("full")), "stack", strings.Repeat("x", 1<<20))
	page, _ := messages(t, r, "", 1, slog.LevelInfo)
	want := map[string]string{"node": "1", "disk.io.error": "full", "disk.stack": strings.Repeat("x", entryBytesMax-len("m1full")) + "[cut]"}
	if got := page.Entries[0].Fields; !maps.Equal(got, want) {
		t.Errorf("got %.40q", got)
	}
}
