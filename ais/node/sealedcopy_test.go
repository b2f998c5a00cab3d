package node

import (
	"bytes"
	"encoding/base64"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/statecopy"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/cmap/raftlog"
)

const testWebhook = "orders=http://user:webhook-password@127.0.0.1:1/events"

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// exported returns an export and the state in it, without what is sealed.
func (r *running) exported() ([]byte, *control.View) {
	r.t.Helper()
	file, err := r.client.Export(r.t.Context())
	mustSucceed(r.t, err)
	s, err := raftlog.DecodeFile(file)
	mustSucceed(r.t, err)
	view, err := control.DecodeSnapshot(s.Data)
	mustSucceed(r.t, err)
	return file, view
}

// unsealedExport is exported with all secrets in plain text, as the first release wrote the state to a mountpath.
func (r *running) unsealedExport(secret string) ([]byte, *control.View) {
	r.t.Helper()
	file, view := r.exported()
	s, err := raftlog.DecodeFile(file)
	mustSucceed(r.t, err)
	if s.Sealed == nil {
		return file, view
	}
	commands, err := statecopy.Unseal(keyring.Secret{Current: secret}, s.Sealed)
	mustSucceed(r.t, err)
	for _, c := range commands {
		view, _, err = view.ApplyEntry(view.Index()+1, c)
		mustSucceed(r.t, err)
	}
	s.Sealed = nil
	s.Data, err = control.EncodeSnapshot(view)
	mustSucceed(r.t, err)
	file, err = raftlog.EncodeFile(s)
	mustSucceed(r.t, err)
	return file, view
}

func startWithWebhook(t *testing.T, cfg Config) *running {
	n := start(t, cfg)
	_, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"notify.webhooks": new(testWebhook)})
	mustSucceed(t, err)
	return n
}

func TestNoSecretStaysOnAMountpath(t *testing.T) {
	t.Parallel()
	cfg := aside(t, "node")
	n := startWithWebhook(t, cfg)
	plain, view := n.unsealedExport(cfg.Secret)
	id := view.Map().Nodes()[0].ID.String()
	_, err := n.client.ChangeMountpath(t.Context(), id, api.DisableMountpath, api.MountpathChange{Path: cfg.Mountpaths[1], Force: true})
	mustSucceed(t, err)
	n.stop()
	for _, m := range cfg.Mountpaths {
		mustSucceed(t, os.WriteFile(copyOn(m), plain, 0o600))
		mustSucceed(t, os.WriteFile(copyOn(m)+".tmp", plain, 0o600))
	}
	n = start(t, cfg)
	n.cluster("rid of the copy on the disabled disk", func(*api.Cluster) bool {
		b, _ := os.ReadFile(copyOn(cfg.Mountpaths[1]))
		return !bytes.Equal(b, plain)
	})
	n.stop()
	s, text := view.Secrets(), base64.StdEncoding.EncodeToString
	for _, m := range cfg.Mountpaths {
		mustSucceed(t, filepath.WalkDir(m, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			b, err := os.ReadFile(name)
			for _, secret := range []string{testSecret, cfg.Secret, "webhook-password", text(s.CAKey), text(s.GossipKey), text(s.TicketKey)} {
				if bytes.Contains(b, []byte(secret)) {
					t.Errorf("%s contains the secret %q", name, secret)
				}
			}
			return err
		}))
	}
}

func TestRestoreFromASealedCopy(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"with the secret": false, "secret lost": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := aside(t, "node")
			n := startWithWebhook(t, cfg)
			n.bucket("photos")
			_, before := n.unsealedExport(cfg.Secret)
			n.stop()
			mustSucceed(t, os.RemoveAll(cfg.Dir))
			secret := cfg.Secret
			cfg.Secret = ""
			mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), copyOn(cfg.Mountpaths[0])))
			if !lost {
				cfg.Secret = "a mistyped secret"
				if err := Run(t.Context(), cfg, discarded()); !ais.IsKind(err, ais.Denied) {
					t.Fatalf("start with a wrong secret: got %v, want Denied", err)
				}
				cfg.Secret, cfg.RootAccessKey, cfg.RootSecretKey = secret, "", ""
			}
			start(t, cfg).stop()
			n = start(t, cfg)
			defer n.stop()
			if lost {
				generated, err := os.ReadFile(filepath.Join(cfg.Dir, "secret"))
				mustSucceed(t, err)
				secret = string(generated)
			}
			_, after := n.unsealedExport(secret)
			if _, ok := after.Bucket("photos"); !ok {
				t.Error("the bucket is gone")
			}
			keys, hooks := reflect.DeepEqual(before.Secrets(), after.Secrets()), after.Config().Get(control.NotifyWebhooks).Text() == testWebhook
			if keys == lost || hooks == lost {
				t.Errorf("cluster keys restored: %v, webhooks restored: %v, want %v", keys, hooks, !lost)
			}
		})
	}
}

func TestAnExportOfThePreviousReleaseSealsTheSecretsOfOtherSystems(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"with the secret": false, "with another": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := aside(t, "node")
			start(t, cfg).stop()
			lowerLevelTo(t, cfg, 0, feature.Automatic)
			n := startWithWebhook(t, cfg)
			_, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("2s"), "notify.broker_passwords": new("a=broker-password")})
			mustSucceed(t, err)
			file, err := n.client.Export(t.Context())
			mustSucceed(t, err)
			if bytes.Contains(file, []byte("broker-password")) || bytes.Contains(file, []byte("webhook-password")) {
				t.Error("the export has a password in plain text")
			}
			_, before := n.unsealedExport(cfg.Secret)
			n.stop()

			saved := filepath.Join(t.TempDir(), "saved")
			mustSucceed(t, os.WriteFile(saved, file, 0o600))
			mustSucceed(t, os.RemoveAll(cfg.Dir))
			mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), saved))
			if lost {
				cfg.Secret = "another cluster secret"
			}
			n = start(t, cfg)
			defer n.stop()
			_, after := n.unsealedExport(cfg.Secret)
			if !reflect.DeepEqual(before.Secrets(), after.Secrets()) {
				t.Error("the cluster's own keys were not restored")
			}
			if restored := after.Config().Get(control.NotifyBrokerPasswords).Text() == "a=broker-password"; restored == lost {
				t.Errorf("password restored: %v, want %v", restored, !lost)
			}
		})
	}
}
