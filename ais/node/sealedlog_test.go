package node

import (
	"bytes"
	"encoding/base64"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
)

// filesWithSecrets returns the files in a node's directory that have a secret of the state in plain text.
func filesWithSecrets(t *testing.T, cfg Config, state *control.View) (found []string) {
	t.Helper()
	s, text := state.Secrets(), base64.StdEncoding.EncodeToString
	mustSucceed(t, filepath.WalkDir(cfg.Dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.Contains(name, "/ballast/") {
			return err
		}
		b, err := os.ReadFile(name)
		for _, secret := range []string{testSecret, cfg.Secret, "webhook-password", text(s.CAKey), text(s.GossipKey), text(s.TicketKey)} {
			if bytes.Contains(b, []byte(secret)) {
				found = append(found, name)
				break
			}
		}
		return err
	}))
	return found
}

func logIsSealed(t *testing.T, cfg Config) bool {
	t.Helper()
	log, boot, err := raftlog.Open(raftlog.Options{FS: disk.OS(), Dir: filepath.Join(cfg.Dir, "control"), Logger: discarded().Log})
	mustSucceed(t, err)
	mustSucceed(t, log.Close())
	return boot.Sealed
}

func TestFinalizingSealsTheLogs(t *testing.T) {
	t.Parallel()
	first, second, third := aside(t, "first"), aside(t, "second"), aside(t, "third")
	n := startWithWebhook(t, first)
	_, state := n.unsealedExport(first.Secret)
	n.stop()
	if found := filesWithSecrets(t, first, state); len(found) > 0 {
		t.Fatalf("a new cluster has secrets in %q", found)
	}

	lowerLevelTo(t, first, 0, feature.Automatic)
	n = start(t, first)
	second.Join = []string{first.Listen}
	start(t, second).stop()
	if file, _ := n.exported(); !bytes.Contains(file, []byte(testSecret)) {
		t.Error("the export is not that of the previous release")
	}
	n.stop()
	for _, cfg := range []Config{first, second} {
		if logIsSealed(t, cfg) || len(filesWithSecrets(t, cfg, state)) == 0 {
			t.Fatalf("the previous release cannot open %s", cfg.Dir)
		}
	}
	mustSucceed(t, os.CopyFS(filepath.Join(first.Dir, "control.aside-1"), os.DirFS(filepath.Join(first.Dir, "control"))))

	n = launch(t, first, discarded())
	other := start(t, second)
	n.awaitReady()
	n.cluster("finalized", func(*api.Cluster) bool {
		_, err := n.client.Finalize(t.Context())
		return err == nil
	})
	other.cluster("finalized on the other node", func(*api.Cluster) bool {
		_, view := other.exported()
		return view.Level() == control.Level
	})
	third.Join = second.Join
	start(t, third).stop()
	other.stop()
	n.stop()
	for _, cfg := range []Config{first, second, third} {
		if found := filesWithSecrets(t, cfg, state); !logIsSealed(t, cfg) || len(found) > 0 {
			t.Errorf("%s is not sealed: %q have secrets", cfg.Dir, found)
		}
	}
}

func TestOfflineCommandsNeedNoSecret(t *testing.T) {
	t.Parallel()
	cfg := aside(t, "node")
	n := startWithWebhook(t, cfg)
	_, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("2s")})
	mustSucceed(t, err)
	_, before := n.unsealedExport(cfg.Secret)
	n.stop()
	without := cfg
	without.Secret = ""
	mustSucceed(t, ForceNew(t.Context(), without, discarded(), ""))
	mustSucceed(t, MarkRestored(cfg.Dir, discarded()))

	n = start(t, cfg)
	_, after := n.unsealedExport(cfg.Secret)
	n.stop()
	if !reflect.DeepEqual(before.Secrets(), after.Secrets()) || after.Config().Get(control.NotifyWebhooks).Text() != testWebhook {
		t.Error("force-new has changed the secrets")
	}
	if found := filesWithSecrets(t, cfg, before); len(found) > 0 {
		t.Errorf("%q have secrets", found)
	}
}

// It follows "A lost cluster secret" in docs/guides/recover.md, and then finds the secret again.
func TestALostSecretLocksNoOwnerOut(t *testing.T) {
	t.Parallel()
	cfg, peer := aside(t, "node"), aside(t, "peer")
	peer.Join = []string{cfg.Listen}
	lost := cfg.Secret
	n := startWithWebhook(t, cfg)
	other := start(t, peer)
	startBoth := func() {
		for _, name := range []string{"control", "tls", "secret.fingerprint"} {
			mustSucceed(t, os.RemoveAll(filepath.Join(peer.Dir, name)))
		}
		peer.Secret = cfg.Secret
		n = launch(t, cfg, discarded())
		other = start(t, peer)
		n.awaitReady()
	}
	_, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("2s")})
	mustSucceed(t, err)
	n.bucket("photos")
	n.put("photos", "cat", "a picture")
	_, before := n.unsealedExport(lost)
	other.stop()
	n.stop()

	mustSucceed(t, os.Remove(filepath.Join(cfg.Dir, "secret.fingerprint")))
	for secret, want := range map[string]ais.Kind{"": ais.Invalid, "the secret that replaces it": ais.Denied} {
		cfg.Secret = secret
		err := Run(t.Context(), cfg, discarded())
		if _, stored := os.Stat(filepath.Join(cfg.Dir, "secret")); !ais.IsKind(err, want) || !errors.Is(stored, fs.ErrNotExist) {
			t.Fatalf("with the secret %q: got %v, want kind %v and no new secret", secret, err, want)
		}
	}

	cfg.Secret = "the secret that replaces it"
	kept := filepath.Join(cfg.Dir, "restoring.unopened")
	mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), copyOn(cfg.Mountpaths[0])))
	mustSucceed(t, os.Rename(filepath.Join(cfg.Dir, "restoring"), kept))
	startBoth()
	_, replaced := n.unsealedExport(cfg.Secret)
	if got := n.get("photos", "cat"); got != "a picture" || bytes.Equal(replaced.Secrets().CAKey, before.Secrets().CAKey) {
		t.Errorf("got the object %q, want it whole and a new CA", got)
	}
	other.stop()
	n.stop()

	cfg.FormerSecret = lost
	mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), kept))
	startBoth()
	defer n.stop()
	defer other.stop()
	_, found := n.unsealedExport(cfg.Secret)
	if !reflect.DeepEqual(before.Secrets(), found.Secrets()) || found.Config().Get(control.NotifyWebhooks).Text() != testWebhook {
		t.Error("the sealed values were not kept")
	}
}
