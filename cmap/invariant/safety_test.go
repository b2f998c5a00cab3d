package invariant

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestViolationIsFatalInTests(t *testing.T) {
	log := slog.New(slog.DiscardHandler)
	if err := Assert(log, true, "it holds"); err != nil {
		t.Errorf("got %v, want nil", err)
	}
	defer func() {
		if recover() == nil {
			t.Error("got no panic")
		}
	}()
	_ = Assert(log, false, "it is broken")
}

func TestRefusalIsLoggedAndReturned(t *testing.T) {
	var out bytes.Buffer
	err := refuse(slog.New(slog.NewTextHandler(&out, nil)), "the volume is empty", []any{"volume", 7})
	if !ais.IsKind(err, ais.Internal) {
		t.Errorf("got %v, want an internal error", err)
	}
	for _, want := range []string{"level=ERROR", "volume=7", "the volume is empty"} {
		if !strings.Contains(FirstViolation("level=INFO msg=ready\n"+out.String()), want) {
			t.Errorf("the log %q lacks %q", out.String(), want)
		}
	}
}

func TestMarkIsFreeEvenInADebugLog(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	allocations := testing.AllocsPerRun(10, func() { Mark(log, Event{Step: Takeover, Slot: 3}) })
	if allocations > 0 || out.Len() > 0 {
		t.Errorf("got %v allocations and the log %q, want neither", allocations, out.String())
	}
}

type observer struct {
	slog.Handler
	seen *[]Event
}

func (observer) Enabled(context.Context, slog.Level) bool { return true }

func (o observer) Handle(_ context.Context, r slog.Record) error {
	if e, ok := EventOf(r); ok {
		*o.seen = append(*o.seen, e)
	}
	return nil
}

func TestObserverGetsOnlyMarks(t *testing.T) {
	var seen []Event
	log := slog.New(observer{slog.DiscardHandler, &seen})
	log.Info("a message", "slot", 3)
	Mark(log, Event{Step: ShardFreed, Volume: 9})
	if len(seen) != 1 || seen[0].Step != ShardFreed || seen[0].Volume != 9 {
		t.Errorf("got %+v, want one freed shard", seen)
	}
}
