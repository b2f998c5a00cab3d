package target

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestABackfillThatKeepsFailingWarnsNowAndThen(t *testing.T) {
	var out bytes.Buffer
	var f filling
	log, now := slog.New(slog.NewTextHandler(&out, nil)), time.Unix(0, 0)
	f.init()
	f.begin(1, 1000, now)
	failFor := func(seconds, want int) {
		t.Helper()
		for range seconds {
			now = now.Add(time.Second)
			f.failed(t.Context(), log, errors.New("the cause"), now)
		}
		if got := strings.Count(out.String(), "level=WARN"); got != want || strings.Count(out.String(), "the cause") != want {
			t.Fatalf("got %d warnings, want %d with their cause:\n%s", got, want, &out)
		}
	}
	failFor(20, 0)
	f.done(1)
	failFor(20, 0)
	failFor(20, 1)
	failFor(200, 1)
	failFor(200, 2)
}
