package node

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestAChangedRootKeyIsReported(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	n := start(t, cfg)
	added, err := n.client.CreateAccessKey(t.Context(), api.AccessKeyCreate{User: "root"})
	if err != nil {
		t.Fatal(err)
	}
	n.stop()
	for _, c := range []struct{ access, secret, want string }{
		{testKey, "another-secret-of-some-length", "another secret key"},
		{"AKOTHER", testSecret, "no root key with this access key"},
		{added.AccessKey, added.SecretKey, ""},
		{"", "", ""},
	} {
		cfg.RootAccessKey, cfg.RootSecretKey = c.access, c.secret
		ctx, cancel := context.WithCancel(t.Context())
		var log strings.Builder
		err := Run(ctx, cfg, Surroundings{Log: slog.New(slog.NewTextHandler(io.MultiWriter(&log, logWatcher{"msg=ready", cancel}), nil)), Announce: io.Discard})
		cancel()
		got := log.String()
		if warned := strings.Contains(got, "root key is ignored"); err != nil || warned != (c.want != "") || !strings.Contains(got, c.want) {
			t.Errorf("access key %q: got %v, want a warning with %q:\n%s", c.access, err, c.want, got)
		}
		if c.secret != "" && strings.Contains(got, c.secret) {
			t.Errorf("access key %q: the log has the secret key", c.access)
		}
	}
}
