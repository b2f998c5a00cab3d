package importbucket

import (
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

func TestASlowKeyDelaysOnlyTheCheckpoint(t *testing.T) {
	run := job.NewRun(&control.Xaction{})
	w := &window{task: run.Task, log: slog.New(slog.DiscardHandler)}
	w.end(w.begin("a", true), nil)
	slow := w.begin("b", true)
	for i := range 10_000 {
		w.end(w.begin(fmt.Sprint("c", i), true), nil)
	}
	for _, key := range []string{"d", "e", "d"} {
		w.end(w.begin(key, true), []error{errors.New("damaged")})
	}
	w.end(w.begin("only here", false), nil)
	if got := run.Report(); got.At != "a" || got.Left != 0 || len(w.open) != 1 {
		t.Errorf("got %+v with %d open keys, want the checkpoint a and one", got, len(w.open))
	}
	w.end(slow, nil)
	if got := run.Report(); got.At != "d" || got.Left != 2 || !strings.HasPrefix(got.First, `"d"`) {
		t.Errorf("got %+v, want the checkpoint d and two failures", got)
	}
}

func histories[V any](keys ...string) iter.Seq2[history[V], error] {
	return func(yield func(history[V], error) bool) {
		for _, key := range keys {
			if !yield(history[V]{key, make([]V, 1)}, nil) {
				return
			}
		}
	}
}

func TestAKeyThatIsListedLateIsLookedUp(t *testing.T) {
	var got []string
	for p, err := range join("b/x", histories[version]("b.txt", "c/x", "c.txt", "d"), histories[ais.ListEntry]("c.txt", "c/x")) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprint(p.key, " ", len(p.source), len(p.local), p.stale))
	}
	if want := []string{"b.txt 1 0 true", "c.txt 0 1 false", "c/x 1 1 false", "c.txt 1 0 true", "d 1 0 false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
