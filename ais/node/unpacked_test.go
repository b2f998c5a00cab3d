package node

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// unpackOver replaces the files that a backup has, as tar does, and leaves the others.
func (f files) unpackOver(t *testing.T, dir string) {
	for name, content := range f {
		name = filepath.Join(dir, name)
		mustSucceed(t, os.MkdirAll(filepath.Dir(name), 0o700))
		mustSucceed(t, os.WriteFile(name+".new", []byte(content), 0o600))
		mustSucceed(t, os.Rename(name+".new", name))
	}
}

func TestABackupOverItsOwnDirectoryIsRefused(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"stopped", "live", "of release 0.7.0"} {
		t.Run(kind, func(t *testing.T) {
			cfg := serverConfig(t, t.TempDir())
			n := start(t, cfg)
			n.bucket("docs")
			n.put("docs", "a", "good")
			backup := readFiles(t, cfg.Dir)
			if kind != "live" {
				n.stop()
				backup = readFiles(t, cfg.Dir)
				n = start(t, cfg)
			}
			if kind == "of release 0.7.0" {
				backup = backup.with(nil, "lastrun")
			}
			n.put("docs", "a", "overwritten")
			n.stop()

			backup.unpackOver(t, cfg.Dir)
			mustSucceed(t, MarkRestored(cfg.Dir, discarded()))
			before := readFiles(t, cfg.Mountpaths[0])
			err := Run(t.Context(), cfg, discarded())
			if !ais.IsKind(err, ais.Precondition) || !strings.Contains(err.Error(), "aside") {
				t.Fatalf("got %v, want a refusal with the remedy", err)
			}
			if !maps.Equal(before, readFiles(t, cfg.Mountpaths[0])) {
				t.Error("the refused start has changed the mountpath")
			}
		})
	}
}

// A run that crashes writes nothing at its end, so the evidence must exist while it runs.
func TestABackupOfTheSameRunIsRecognized(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	defer n.stop()
	n.bucket("docs")
	n.put("docs", "a", "good")
	store := filepath.Join(cfg.Mountpaths[0], ".ais")
	backup := files{}.with(readFiles(t, store), "lastrun")
	n.put("docs", "a", "overwritten")

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for {
		backup.unpackOver(t, store)
		if volume.IsUnpackedOver(disk.OS(), store) {
			return
		}
		if flow.Sleep(ctx, 100*time.Millisecond) != nil {
			t.Fatal("the later write has left nothing that tells the store from its backup")
		}
	}
}

func TestCopiesOfTwoRunsStart(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.bucket("docs")
	n.put("docs", "a", "first")
	first := readFiles(t, cfg.Dir)
	n.stop()
	n = start(t, cfg)
	n.put("docs", "a", "second")
	n.stop()
	second := readFiles(t, cfg.Dir)

	twoPasses := first.restore(t)
	second.unpackOver(t, twoPasses)
	spanning := first.with(second, "/volumes/", "/index/").restore(t)
	for _, dir := range []string{twoPasses, spanning} {
		n := start(t, serverConfig(t, dir))
		if got := n.get("docs", "a"); got != "second" {
			t.Errorf("got %q, want the newer value", got)
		}
		n.stop()
		start(t, serverConfig(t, dir)).stop()
	}
}
