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
	"github.com/ais/ais/api"
	"github.com/ais/ais/control"
	"github.com/ais/ais/control/raftlog"
)

const testWebhook = "orders=http://user:webhook-password@127.0.0.1:1/events"

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// exported returns an export, which is also what the first release wrote to a mountpath, and the state in it.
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
	plain, view := n.exported()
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
			_, before := n.exported()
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
			_, after := n.exported()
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
