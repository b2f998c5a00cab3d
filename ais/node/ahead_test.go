package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

const suspectNote = "had newer records than the restored control state"

// noteWith returns the note of the status that contains a text, or "".
func (r *running) noteWith(text string) string {
	r.t.Helper()
	for _, note := range r.cluster("there", func(*api.Cluster) bool { return true }).Notes {
		if strings.Contains(note, text) {
			return note
		}
	}
	return ""
}

// outliveExport exports a sole node, which then goes on in a second generation. It returns the file, and how far the
// node has come.
func outliveExport(t *testing.T, cfg Config) (export string, used control.Position) {
	n := start(t, cfg)
	_, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("2s")})
	mustSucceed(t, err)
	n.bucket("shop")
	content, _ := n.exported()
	export = filepath.Join(t.TempDir(), "export")
	mustSucceed(t, os.WriteFile(export, content, 0o600))
	n.stop()

	mustSucceed(t, MarkRestored(cfg.Dir, discarded()))
	for range 3 {
		start(t, cfg).stop()
	}
	n = start(t, cfg)
	n.bucket("private")
	n.put("private", "salaries", "secret")
	n.put("shop", "price", "2")
	n.stop()
	n = start(t, cfg)
	n.awaitTakeover()
	_, view := n.exported()
	n.stop()
	return export, view.Position()
}

// loseControlStates leaves the stores as the only trace of what the node has used.
func loseControlStates(t *testing.T, cfg Config) {
	for _, name := range []string{filepath.Join(cfg.Dir, "control"), filepath.Join(cfg.Dir, "control.spare"), copyOn(cfg.Mountpaths[0])} {
		mustSucceed(t, os.RemoveAll(name))
	}
}

// wantNothingReused checks a node that has restored the export of outliveExport.
func (r *running) wantNothingReused(used control.Position) {
	r.t.Helper()
	r.put("shop", "price", "3")
	if got := r.get("shop", "price"); got != "3" {
		r.t.Errorf("an acknowledged write of 3 reads as %q", got)
	}
	_, view := r.exported()
	if got := view.Position(); got.Generation <= used.Generation || got.Version <= used.Version || view.GenerationStart() <= used.Index {
		r.t.Errorf("got %+v, want all numbers above %+v", got, used)
	}
}

func TestARestoredExportRepeatsNoNumber(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	export, used := outliveExport(t, cfg)
	mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), export))
	n := start(t, cfg)
	defer n.stop()
	n.wantNothingReused(used)
	if note := n.noteWith(suspectNote); note != "" {
		t.Errorf("got the note %q, want the generation to be right before the stores open", note)
	}
}

func TestANodeAlonePassesItsStores(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	export, used := outliveExport(t, cfg)
	loseControlStates(t, cfg)
	mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), export))
	n := start(t, cfg)
	defer n.stop()
	if got := n.get("shop", "price"); got != "2" {
		t.Errorf("the newer record reads as %q, want it kept", got)
	}
	n.wantNothingReused(used)
	if note := n.noteWith(suspectNote); !strings.Contains(note, ": shop.") {
		t.Errorf("got the note %q, want it to name the bucket shop", note)
	}
	mustSucceed(t, os.Remove(filepath.Join(cfg.Dir, "ahead")))
	if note := n.noteWith(suspectNote); note != "" {
		t.Errorf("without its file, the note stays: %q", note)
	}
}

func TestANodeOfAClusterStopsUntilItsStoresArePassed(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t, t.TempDir())
	export, used := outliveExport(t, cfg)
	loseControlStates(t, cfg)
	mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), export))
	cfg.Join = []string{freePort(t)} // so it does not take itself for the whole cluster

	var ahead nodedir.AheadError
	for range 8 { // each start makes a map, so these overtake the stamps
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		err := Run(ctx, cfg, discarded())
		cancel()
		if !errors.As(err, &ahead) || !strings.Contains(err.Error(), "--after-generation 2") {
			t.Fatalf("got %v, want the command that passes generation 2", err)
		}
	}
	const ofAnotherNode ais.Generation = 5
	mustSucceed(t, ForceNewAfter(t.Context(), cfg, discarded(), "", ofAnotherNode))
	n := start(t, cfg)
	defer n.stop()
	used.Generation = ofAnotherNode
	n.wantNothingReused(used)
}
