package node

import (
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

func TestAuditLogSettings(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.AuditLogDir = filepath.Join(t.TempDir(), "logs")
	n := start(t, cfg)
	defer n.stop()
	unsignedStatus(t, cfg.Listen, "/unlogged/key", "node", nil)
	if _, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{string(control.AuditLogRequests): new("true"), string(control.AuditLogSize): new("8MiB")}); err != nil {
		t.Fatal(err)
	}
	first := filepath.Join(cfg.AuditLogDir, "requests-000001.jsonl")
	n.cluster("rotating its request log", func(*api.Cluster) bool {
		for range 50 {
			unsignedStatus(t, cfg.Listen, "/logged/"+strings.Repeat("%01", 1000), "node", http.Header{})
		}
		_, err := os.Stat(first)
		return err == nil
	})
	text, err := os.ReadFile(first)
	if err != nil || len(text) > 1<<20 || !strings.Contains(string(text), `"bucket":"logged"`) || strings.Contains(string(text), "unlogged") {
		t.Errorf("got %d bytes, %v: want at most an eighth of the size, and only requests after the change", len(text), err)
	}
}

func TestUnusableAuditLogDirStopsTheStart(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.AuditLogDir = filepath.Join(cfg.Dir, "lock", "logs") // below a file
	err := Run(t.Context(), cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard})
	if err == nil || !strings.Contains(err.Error(), "audit-log-dir") {
		t.Errorf("got %v, want an error about audit-log-dir", err)
	}
}
