package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

const rebuildsCopy = "so its index is rebuilt"

// startLogged is start with a log, which may be read after stop.
func startLogged(t *testing.T, cfg Config) (*running, *bytes.Buffer) {
	var log bytes.Buffer
	return startIn(t, cfg, Surroundings{Log: slog.New(slog.NewTextHandler(&log, nil))}), &log
}

// withoutBirths returns the files of a node as a filesystem without births has them.
func (f files) withoutBirths(t *testing.T) files {
	var origin map[string]any
	mustSucceed(t, json.Unmarshal([]byte(f["origin"]), &origin))
	delete(origin, "birth")
	text, err := json.Marshal(origin)
	mustSucceed(t, err)
	f["origin"] = string(text)
	f["m0/.ais/origin"] = fmt.Sprintf("0\n%08x\n", crc32.ChecksumIEEE([]byte("0\n")))
	return f
}

func TestWithoutBirthsNothingIsSuspended(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.remote("far", n)
	n.bucket("photos")
	n.put("photos", "a", "some bytes")
	_, err := n.client.CreateDevice(t.Context(), api.DeviceCreate{Name: "vm1", Size: 64 << 20})
	mustSucceed(t, err)
	crashed := readFiles(t, cfg.Dir)
	n.stop()

	for name, c := range map[string]struct {
		files      files
		generation ais.Generation
		rebuilds   bool
	}{
		"an orderly stop": {readFiles(t, cfg.Dir), 1, false},
		"an unclean stop": {crashed, 2, true},
	} {
		t.Run(name, func(t *testing.T) {
			n, log := startLogged(t, serverConfig(t, c.files.withoutBirths(t).restore(t)))
			if got := n.get("photos", "a"); got != "some bytes" || n.suspended() {
				t.Errorf("got %q, or the remotes are suspended", got)
			}
			if note := n.noteWith(" is offline: "); note != "" {
				t.Errorf("got the note %q, want the device online", note)
			}
			_, view := n.exported()
			n.stop()
			rebuilds := strings.Contains(log.String(), rebuildsCopy)
			if got := view.Map().Generation(); got != c.generation || rebuilds != c.rebuilds {
				t.Errorf("got generation %d and a rebuild: %t, want %d and %t", got, rebuilds, c.generation, c.rebuilds)
			}
		})
	}
}

// A hard link keeps the birth of the mountpath's file "origin", as a snapshot does.
func TestMarkRestoredAlsoMarksTheMountpaths(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.bucket("photos")
	n.put("photos", "a", "some bytes")
	snapshot := readFiles(t, cfg.Dir).restore(t)
	const origin = "m0/.ais/origin"
	mustSucceed(t, os.Remove(filepath.Join(snapshot, origin)))
	mustSucceed(t, os.Link(filepath.Join(cfg.Dir, origin), filepath.Join(snapshot, origin)))
	n.stop()

	mustSucceed(t, MarkRestored(snapshot, discarded()))
	n, log := startLogged(t, serverConfig(t, snapshot))
	got := n.get("photos", "a")
	n.stop()
	if got != "some bytes" || !strings.Contains(log.String(), rebuildsCopy) {
		t.Errorf("got %q, or the index was not rebuilt:\n%s", got, log)
	}
}
