package backfill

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
	now := time.Unix(0, 0)
	p := &New(Options{Logger: slog.New(slog.NewTextHandler(&out, nil))}).progress
	p.begin(1, 1000, now)
	failFor := func(seconds, want int) {
		t.Helper()
		for range seconds {
			now = now.Add(time.Second)
			p.failed(t.Context(), errors.New("the cause"), now)
		}
		if got := strings.Count(out.String(), "level=WARN"); got != want || strings.Count(out.String(), "the cause") != want {
			t.Fatalf("got %d warnings, want %d with their cause:\n%s", got, want, &out)
		}
	}
	failFor(20, 0)
	p.claimed(1)
	failFor(20, 0)
	failFor(20, 1)
	failFor(200, 1)
	failFor(200, 2)
}
