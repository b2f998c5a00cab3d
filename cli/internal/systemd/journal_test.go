//go:build linux

package systemd

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

func TestEachLineHasItsPriority(t *testing.T) {
	var out strings.Builder
	log := slog.New(NewHandler(&out, func(w io.Writer) slog.Handler {
		return slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelInfo})
	}))
	named := log.With("node", "a")
	named.Debug("hidden")
	named.Info("ready")
	named.Warn("slow")
	log.Error("lost")
	if _, err := io.WriteString(WithPriority(&out, slog.LevelInfo), "one\n\ntwo\n"); err != nil {
		t.Fatal(err)
	}
	got := regexp.MustCompile(`time=\S+ level=\S+ `).ReplaceAllString(out.String(), "")
	if want := "<6>msg=ready node=a\n<4>msg=slow node=a\n<3>msg=lost\n<6>one\n<6>\n<6>two\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestARedirectedStreamIsNotTheJournal(t *testing.T) {
	stream, err := os.Create(filepath.Join(t.TempDir(), "stream"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = stream.Close() }()
	var stat syscall.Stat_t
	if err := syscall.Stat(stream.Name(), &stat); err != nil {
		t.Fatal(err)
	}
	getenv := func(string) string { return fmt.Sprintf("%d:%d", stat.Dev, stat.Ino) }
	if !IsJournal(stream, getenv) || IsJournal(os.Stderr, getenv) || IsJournal(io.Discard, getenv) {
		t.Error("want only the file that JOURNAL_STREAM names to be the journal")
	}
}
