package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestADirectoryOlderThanTheDisksIsRefused(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cfg, backup := aside(t, "node"), filepath.Join(t.TempDir(), "backup")
	n := start(t, cfg)
	_, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("2s")})
	must(err)
	n.stop()
	must(os.CopyFS(backup, os.DirFS(filepath.Join(cfg.Dir, "control"))))
	n = start(t, cfg)
	other := aside(t, "other") // a node alone takes the newer state by itself
	other.Join = []string{cfg.Listen}
	other.Roles, other.Mountpaths = ais.RoleWorker, nil
	start(t, other).stop()
	n.bucket("newer")
	n.put("newer", "a", "some bytes")
	n.stop()
	must(os.RemoveAll(filepath.Join(cfg.Dir, "control")))
	must(os.Rename(backup, filepath.Join(cfg.Dir, "control")))

	for range 12 { // as a service manager does
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second) // ends a node that starts after all
		err := Run(ctx, cfg, discarded())
		if cancel(); !ais.IsKind(err, ais.Corrupt) || !strings.Contains(err.Error(), copyOn(cfg.Mountpaths[0])) {
			t.Fatalf("got %v, want kind Corrupt and the name of the newer copy", err)
		}
	}
	must(os.RemoveAll(filepath.Join(cfg.Dir, "control")))
	must(ForceNew(t.Context(), cfg, discarded(), copyOn(cfg.Mountpaths[0])))
	n = start(t, cfg)
	defer n.stop()
	if got := n.get("newer", "a"); got != "some bytes" {
		t.Errorf("after the restore: got %q", got)
	}
}
