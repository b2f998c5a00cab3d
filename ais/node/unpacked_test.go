package node

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais"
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
