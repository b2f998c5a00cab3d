package node

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/mirror"
)

// logWatcher cancels a context at the first log line that contains a text.
type logWatcher struct {
	text   string
	cancel context.CancelFunc
}

func (w logWatcher) Write(line []byte) (int, error) {
	if strings.Contains(string(line), w.text) {
		w.cancel()
	}
	return len(line), nil
}

// A list of one founds alone and needs no secret. Once it has been a member it never founds again, even if only its
// mountpaths show that.
func TestBootstrapListOfOne(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.Dir, cfg.Bootstrap = filepath.Join(cfg.Dir, "state"), []string{cfg.Listen}
	start(t, cfg).stop()
	start(t, cfg).stop()

	cfg.Secret = "a secret of some length"
	for _, c := range []struct{ lost, want string }{{filepath.Join(cfg.Dir, "control"), "newest intact control state"}, {cfg.Dir, "has lost its control state"}} {
		lost := c.lost
		if err := os.RemoveAll(lost); err != nil {
			t.Fatal(err)
		}
		for _, m := range cfg.Mountpaths { // or a mirror would succeed the directory
			mustSucceed(t, os.Remove(filepath.Join(m, ".ais", mirror.HeaderBase)))
		}
		ctx, cancel := context.WithCancel(t.Context())
		var log strings.Builder
		out := io.MultiWriter(&log, logWatcher{"has lost its control state", cancel}, logWatcher{"msg=ready", cancel})
		err := Run(ctx, cfg, Surroundings{Log: slog.New(slog.NewTextHandler(out, nil)), Announce: io.Discard})
		cancel()
		if err != nil || !strings.Contains(log.String(), c.want) || strings.Contains(log.String(), "founding") {
			t.Errorf("without %s: got %v, want %q:\n%s", lost, err, c.want, &log)
		}
	}
}

func TestBootstrapListNeedsTheSecret(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.Bootstrap = []string{cfg.Listen, freePort(t)}
	err := Run(t.Context(), cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard})
	if !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), "AIS_CLUSTER_SECRET") {
		t.Errorf("got %v, want an error that names AIS_CLUSTER_SECRET", err)
	}
}
